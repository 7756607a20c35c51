create table customers (id integer primary key, name text not null, owes integer not null default 0);
create table invoices (number integer primary key, customer integer not null references customers, total integer not null);
