CREATE TABLE IF NOT EXISTS baton_notes (id INT PRIMARY KEY, title VARCHAR(20), author VARCHAR(20));
CREATE INDEX IF NOT EXISTS baton_notes_title ON baton_notes (title);
