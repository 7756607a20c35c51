create table users (id serial primary key, username text not null, bio text not null default '', created_at timestamptz not null default now());
