create unique index users_username on users (username);
