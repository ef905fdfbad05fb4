-- A step that only adds; see SchemaSuite.
CREATE INDEX baton_notes_title ON baton_notes (title);
ALTER TABLE baton_notes ADD COLUMN author VARCHAR(20);
