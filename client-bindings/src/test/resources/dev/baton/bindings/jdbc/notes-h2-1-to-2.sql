-- A step that only adds; see SchemaSuite.
CREATE INDEX IF NOT EXISTS baton_notes_title ON baton_notes (title);
ALTER TABLE baton_notes ADD COLUMN IF NOT EXISTS author VARCHAR(20);
