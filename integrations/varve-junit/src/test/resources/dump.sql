--
-- PostgreSQL database dump
--

\restrict key

SET client_encoding = 'UTF8';
SELECT pg_catalog.set_config('search_path', '', false);
CREATE TABLE public.site (id integer NOT NULL, name text, doc jsonb, CHECK ((doc ? 'a'::text)));
ALTER TABLE public.site OWNER TO "Survey";
CREATE SEQUENCE public.site_seq INCREMENT BY 50;

COPY public.site (id, name) FROM stdin;
1	it's; é
2	\N
\.

SELECT pg_catalog.setval('public.site_seq', 51, true);
GRANT SELECT ON TABLE public.site TO reader;

\unrestrict key
