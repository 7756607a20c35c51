create table charges (id uuid primary key, amount integer not null);
