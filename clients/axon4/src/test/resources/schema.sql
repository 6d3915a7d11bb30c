CREATE TABLE IF NOT EXISTS booking (id bigserial PRIMARY KEY, account text NOT NULL, amount bigint NOT NULL);
