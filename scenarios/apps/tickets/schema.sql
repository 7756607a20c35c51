CREATE TABLE events (id serial PRIMARY KEY, seats int NOT NULL);
CREATE TABLE tickets (id serial PRIMARY KEY, event int NOT NULL REFERENCES events, sold_at timestamptz DEFAULT now());
