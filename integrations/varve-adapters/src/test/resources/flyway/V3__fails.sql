CREATE TABLE undone (n int);
INSERT INTO lake (name) VALUES (NULL);
