create table accounts (id integer generated always as identity primary key, balance integer not null check (balance >= 0));
