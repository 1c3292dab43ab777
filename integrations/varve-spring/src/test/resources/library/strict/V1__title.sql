CREATE TABLE title (id bigserial PRIMARY KEY, name varchar(255), summary oid);
COPY title (name) FROM stdin;
Of the migration
\.
