CREATE TABLE IF NOT EXISTS baton_notes (id INT PRIMARY KEY, title VARCHAR(20), author VARCHAR(20), INDEX baton_notes_title (title));
