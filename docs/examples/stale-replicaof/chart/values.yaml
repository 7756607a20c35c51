# Whether the init container empties redis.conf before it appends to it.
truncate: false
