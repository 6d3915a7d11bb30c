-- The progress of erasures. They have the form of trims, so their stream has a row here, which goes with its log.
ALTER TABLE trimmed_stream
  -- The content of the erasures up to this index is destroyed.
  ADD COLUMN erased_index bigint NOT NULL DEFAULT 0,
  -- The entries with locks up to this index are empty.
  ADD COLUMN erased_locks_index bigint NOT NULL DEFAULT 0;

-- An erased entry has version 3, and no checksum of its original.
CREATE INDEX entry_erased ON entry (partition) WHERE checksum = 0;

-- The byte 2 follows the empty data of an erased event. Exactly eight further bytes are a commit time instead.
CREATE FUNCTION is_erased(encoded bytea, data_at integer, data_length integer) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
  SELECT data_length = 0 AND substring(encoded FROM 30 FOR 1) = decode('03', 'hex')
    AND substring(encoded FROM data_at FOR 1) = decode('02', 'hex') AND length(encoded) <> data_at + 7
$$;

-- Erased events have a branch of their own, so that a condition on the type can still use its index.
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
    AND substring(e.encoded FROM v.data_at FOR 1) = decode('01', 'hex'))
  AND NOT is_erased(e.encoded, v.data_at, v.data_length)
UNION ALL
SELECT
  v.partition, v.sequence, v.stream, v.version, '$skipped', v.created_at, v.id, v.partition_key,
  NULL, 0, 'application/json', NULL, '{"erased": true}'::jsonb, ''::bytea,
  coalesce(v.ordinal, (v.partition::bigint << 36) | v.sequence),
  timestamptz '2020-01-01 00:00:00+00' + (v.ordinal >> 17) * interval '32 microseconds'
FROM entry e JOIN event v ON v.partition = e.partition AND v.index = e.index
WHERE e.checksum = 0 AND is_erased(e.encoded, v.data_at, v.data_length)
  AND NOT EXISTS (
    SELECT FROM trimmed_stream t
    WHERE (t.partition, t.partition_key, t.stream) = (v.partition, v.partition_key, v.stream)
      AND v.version < t.first_version);

-- The previous release would take erased entries for damage, and replace them. A replica that catches up can get
-- them before anything else that keeps that release out.
CREATE FUNCTION refuse_unerasing_release() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF EXISTS (SELECT FROM entry WHERE checksum = 0 AND substring(encoded FROM 30 FOR 1) = decode('03', 'hex')) THEN
    RAISE 'the data has erased entries, which this release cannot read: upgrade this node';
  END IF;
  RETURN NEW;
END $$;
CREATE TRIGGER refuse_unerasing_release BEFORE UPDATE ON owner FOR EACH ROW
  WHEN (current_setting('ridgeline.reads_erasures', true) IS DISTINCT FROM 'on')
  EXECUTE FUNCTION refuse_unerasing_release();
