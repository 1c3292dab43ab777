INSERT INTO title (name) VALUES ('Ice ages');
