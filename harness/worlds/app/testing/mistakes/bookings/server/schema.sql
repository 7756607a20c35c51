pragma journal_mode = wal;
create table if not exists bookings (id integer primary key autoincrement, room text not null, day text not null, guest text not null);
