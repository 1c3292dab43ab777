--liquibase formatted sql
--changeset library:1 dbms:postgresql
CREATE TABLE branch AS SELECT 'north' AS name;
