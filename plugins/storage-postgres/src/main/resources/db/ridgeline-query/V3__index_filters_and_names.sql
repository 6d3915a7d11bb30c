-- The indexes are tables of their own, so filling them only reads the table event. The triggers, which lock it, come last.

-- The type of an event, the categories of its stream (see FilterTerm.Category), and its tags.
CREATE FUNCTION filter_terms(stream text, type text, tags jsonb) RETURNS SETOF bigint
LANGUAGE sql IMMUTABLE AS $$
  SELECT term FROM unnest(ARRAY[
    hashtextextended(type, 1),
    hashtextextended(left(stream, nullif(strpos(stream, '-'), 0)), 2),
    hashtextextended(left(stream, nullif(strpos(split_part(stream, '-', 1), '/'), 0)), 2),
    hashtextextended(left(stream, nullif(strpos(split_part(stream, '-', 1), ':'), 0)), 2)]) AS term
  WHERE term IS NOT NULL
  UNION ALL
  SELECT term FROM tag_terms(3, tags) AS term WHERE tags IS NOT NULL
$$;

-- Bit n of a row stands for the sequence 64 * block + n. Each statement adds its own rows, so a block may have several.
CREATE TABLE event_term AS
  SELECT partition, term, sequence >> 6 AS block, bit_or(1::bigint << (sequence & 63)::int) AS bits
  FROM event, filter_terms(stream, type, tags) AS term
  GROUP BY 1, 2, 3;
CREATE INDEX event_term_block ON event_term (partition, term, block);

-- Whether the table event has only a substitute for a name (see StoredText), which is sorted differently.
CREATE FUNCTION is_substitute(name text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
  SELECT octet_length(name) > 64
    AND (strpos(name, chr(127)) > 0 OR (octet_length(name) > 185 AND right(name, 65) ~ '^ [0-9a-f]{64}$'))
$$;

-- The first event of each stream. The collation "C" compares bytes.
CREATE TABLE stream_name AS
  SELECT partition, stream COLLATE "C" AS stream, partition_key COLLATE "C" AS partition_key, index
  FROM event WHERE version = 0 AND type <> '$trim';
CREATE INDEX stream_name_order ON stream_name (partition, stream, partition_key);
CREATE INDEX stream_name_substitute ON stream_name (partition)
  WHERE is_substitute(stream) OR is_substitute(partition_key);

CREATE FUNCTION add_terms() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO event_term
  SELECT partition, term, sequence >> 6, bit_or(1::bigint << (sequence & 63)::int)
  FROM added, filter_terms(stream, type, tags) AS term
  GROUP BY 1, 2, 3;
  INSERT INTO stream_name
  SELECT partition, stream, partition_key, index FROM added WHERE version = 0 AND type <> '$trim';
  RETURN NULL;
END $$;

-- Loops instead of joins, for which a plan that was made for empty tables would read a whole index.
CREATE FUNCTION delete_terms() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
  part integer;
  gone record;
  is_done boolean;
BEGIN
  FOR part IN SELECT DISTINCT partition FROM deleted LOOP
    -- One statement, so that it cannot see the terms of events that are committed after its check.
    WITH log AS (SELECT NOT EXISTS (SELECT FROM event WHERE partition = part) AS is_empty),
      terms AS (DELETE FROM event_term WHERE partition = part AND (SELECT is_empty FROM log)),
      names AS (DELETE FROM stream_name WHERE partition = part AND (SELECT is_empty FROM log))
    SELECT is_empty INTO is_done FROM log;
    CONTINUE WHEN is_done;
    FOR gone IN
      SELECT term, sequence >> 6 AS block, bit_or(1::bigint << (sequence & 63)::int) AS bits
      FROM deleted, filter_terms(stream, type, tags) AS term WHERE partition = part GROUP BY 1, 2
    LOOP
      WITH old_rows AS (
        DELETE FROM event_term WHERE partition = part AND term = gone.term AND block = gone.block RETURNING bits)
      INSERT INTO event_term SELECT part, gone.term, gone.block, bit_or(bits) & ~gone.bits FROM old_rows
      HAVING bit_or(bits) & ~gone.bits <> 0;
    END LOOP;
    FOR gone IN SELECT stream, partition_key, index FROM deleted WHERE partition = part AND version = 0 LOOP
      DELETE FROM stream_name
      WHERE partition = part AND stream = gone.stream COLLATE "C" AND partition_key = gone.partition_key COLLATE "C"
        AND index = gone.index;
    END LOOP;
  END LOOP;
  RETURN NULL;
END $$;

CREATE TRIGGER add_terms AFTER INSERT ON event REFERENCING NEW TABLE AS added
  FOR EACH STATEMENT EXECUTE FUNCTION add_terms();
CREATE TRIGGER delete_terms AFTER DELETE ON event REFERENCING OLD TABLE AS deleted
  FOR EACH STATEMENT EXECUTE FUNCTION delete_terms();
