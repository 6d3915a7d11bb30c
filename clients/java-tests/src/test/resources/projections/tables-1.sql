-- A fold by stream, as the first release with projections stores it in PostgreSQL. Never change this file.
-- The test replaces :passed and :ahead by the ordinals of the first events of those streams, and :seen by a position.
CREATE TABLE ridgeline_projections (projection VARCHAR(100) NOT NULL, version INT NOT NULL, PRIMARY KEY (projection, version));
INSERT INTO ridgeline_projections VALUES ('stored', 1);

CREATE SCHEMA stored_v1;
CREATE TABLE stored_v1.ridgeline_ranges (range_index INT PRIMARY KEY, generation BIGINT NOT NULL, writes BIGINT NOT NULL,
    ordinal BIGINT NOT NULL, highest_ordinal BIGINT NOT NULL, phase VARCHAR(20) NOT NULL, seen TEXT NOT NULL);
CREATE TABLE stored_v1.ridgeline_overtakes (range_index INT, stream_id VARCHAR(32), ordinal BIGINT NOT NULL,
    PRIMARY KEY (range_index, stream_id));
CREATE TABLE stored_v1.states (id VARCHAR(32) PRIMARY KEY, stream TEXT NOT NULL, partition_key TEXT NOT NULL,
    version BIGINT NOT NULL, state TEXT NOT NULL);
CREATE TABLE stored_v1.lost_streams (id VARCHAR(32) PRIMARY KEY, stream TEXT NOT NULL, partition_key TEXT NOT NULL);

INSERT INTO stored_v1.ridgeline_ranges
SELECT i, 1, 7, -1, -1, (ARRAY['BUILDING', 'BEHIND', 'BEHIND_PARKED', 'LIVE', 'LIVE_PARKED'])[1 + i % 5], ''
FROM generate_series(0, 127) AS i;

-- The range of this stream has passed its first event.
UPDATE stored_v1.ridgeline_ranges SET ordinal = :passed, highest_ordinal = :passed, seen = ':seen' WHERE range_index = 86;
INSERT INTO stored_v1.states VALUES ('0d933ac346958ed47cb57d9696a28f83', 'stored-passed', 'stored-passed', 0, '{"amounts":[100]}');

-- This stream is ahead of its range.
UPDATE stored_v1.ridgeline_ranges SET highest_ordinal = :ahead WHERE range_index = 53;
INSERT INTO stored_v1.ridgeline_overtakes VALUES (53, '6c0c8df73de1c53167a30a64d2f18e8b', :ahead);
INSERT INTO stored_v1.states VALUES ('6c0c8df73de1c53167a30a64d2f18e8b', 'stored-ahead', 'stored-ahead', 0, '{"amounts":[200]}');

INSERT INTO stored_v1.lost_streams VALUES ('4d867a91d9dbfcd1f9824492b8be4d7e', 'stored-lost', 'stored-lost');
