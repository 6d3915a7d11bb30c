-- Null for events without a commit time, so that existing rows and those of the previous release need no change.
ALTER TABLE event ADD COLUMN ordinal bigint;

-- Rows arrive nearly in the order of their ordinals, so a block range index is enough, and costs appends little.
CREATE INDEX event_ordinal ON event USING brin (coalesce(ordinal, (partition::bigint << 36) | sequence))
  WITH (pages_per_range = 32, autosummarize = on);

-- The arithmetic is that of the class Ordinals.
CREATE OR REPLACE VIEW events AS
SELECT
  v.partition, v.sequence, v.stream, v.version, v.type, v.created_at, v.id, v.partition_key,
  v.tags, v.schema_id,
  coalesce(nullif(v.content_type, ''), 'application/json') AS content_type,
  json_or_null(substring(e.encoded FROM v.data_at FOR v.data_length)) AS data,
  json_or_null(substring(e.encoded FROM v.metadata_at FOR v.metadata_length)) AS metadata,
  substring(e.encoded FROM v.data_at FOR v.data_length) AS data_bytes,
  coalesce(v.ordinal, (v.partition::bigint << 36) | v.sequence) AS ordinal,
  timestamptz '2020-01-01 00:00:00+00' + (v.ordinal >> 17) * interval '32 microseconds' AS committed_at
FROM event v JOIN entry e USING (partition, index)
WHERE v.type <> '$trim'
  AND NOT EXISTS (
    SELECT FROM trimmed_stream t
    WHERE (t.partition, t.partition_key, t.stream) = (v.partition, v.partition_key, v.stream)
      AND v.version < t.first_version)
  -- A purged event may arrive before its trim. The byte 1 and a digest follow its empty data.
  -- A commit time and a checksum after the last event are shorter than that.
  AND NOT (v.data_length = 0 AND length(e.encoded) >= v.data_at + 16
    AND substring(e.encoded FROM v.data_at FOR 1) = decode('01', 'hex'));

-- The previous release would take transactions with commit times for damage, and replace them. In each log, they
-- follow a configuration (kind 3) whose payload begins with a log version of 6 or more.
CREATE FUNCTION refuse_untimed_release() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF EXISTS (SELECT FROM entry WHERE kind = 3 AND substring(encoded FROM 33 FOR 1) >= decode('06', 'hex')) THEN
    RAISE 'the data has commit times, which this release cannot read: upgrade this node';
  END IF;
  RETURN NEW;
END $$;
CREATE TRIGGER refuse_untimed_release BEFORE UPDATE ON owner FOR EACH ROW
  WHEN (current_setting('ridgeline.reads_commit_times', true) IS DISTINCT FROM 'on')
  EXECUTE FUNCTION refuse_untimed_release();
