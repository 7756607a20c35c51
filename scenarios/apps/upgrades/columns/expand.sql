alter table items add column title text;
update items set title = name;

-- Each version writes one of the two columns.
create function fill_names() returns trigger language plpgsql as $$
begin
  new.title := coalesce(new.title, new.name);
  new.name := new.title;
  return new;
end $$;
create trigger fill_names before insert on items for each row execute function fill_names();
