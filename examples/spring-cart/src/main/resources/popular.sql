CREATE TABLE added (
  cart VARCHAR(512),
  version BIGINT,
  item TEXT NOT NULL,
  PRIMARY KEY (cart, version)
);
