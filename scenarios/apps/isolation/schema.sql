create table lists (key text primary key, items integer[] not null);
