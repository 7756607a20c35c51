drop trigger fill_names on items;
drop function fill_names;
alter table items drop column name;
