create table visits (count integer not null);
insert into visits values (0);
