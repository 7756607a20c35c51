create table orders (id uuid primary key default gen_random_uuid(), quantity integer not null);
create table outbox (id uuid primary key references orders, quantity integer not null);
