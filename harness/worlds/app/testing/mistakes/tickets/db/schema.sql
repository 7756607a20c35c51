create table events (id bigserial primary key, title text not null, seats_left integer not null);
create table orders (id uuid primary key default gen_random_uuid(), event_id bigint not null references events, seats integer not null);
