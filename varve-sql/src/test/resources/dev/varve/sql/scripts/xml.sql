## values
CREATE TABLE t (id int PRIMARY KEY, x xml) => ok
INSERT INTO t VALUES (1, '<a b="1"> x &amp; y </a>'), (2, 'text <i/><n:i/>'), (3, ''), (4, '<?xml version="1.0" encoding="latin1"?><é/>'), (5, '<?xml version="1.0" standalone="yes"?>x'), (6, '<!DOCTYPE a [<!ENTITY e "v">]><a>&e;</a>') => ok 6
SELECT x, x::text, x IS DOCUMENT FROM t ORDER BY id => <a b="1"> x &amp; y </a>|<a b="1"> x &amp; y </a>|t; text <i/><n:i/>|text <i/><n:i/>|f; ''|''|f; <é/>|<?xml version="1.0" encoding="latin1"?><é/>|t; <?xml version="1.0" standalone="yes"?>x|<?xml version="1.0" standalone="yes"?>x|f; <!DOCTYPE a [<!ENTITY e "v">]><a>&e;</a>|<!DOCTYPE a [<!ENTITY e "v">]><a>&e;</a>|t
SELECT xml '<a>' => error 2200N
SELECT xml '</x><x>' => error 2200N
SELECT xml '&unknown;' => error 2200N
SELECT xml '<!DOCTYPE a SYSTEM "absent.dtd" [<!ENTITY e SYSTEM "absent.txt">]><a>&e;</a>' => <!DOCTYPE a SYSTEM "absent.dtd" [<!ENTITY e SYSTEM "absent.txt">]><a>&e;</a>
SELECT xml_is_well_formed(repeat('<a>', 200) || repeat('</a>', 200)), xml_is_well_formed_document(repeat('<a>', 9000) || repeat('</a>', 9000)), xml_is_well_formed(repeat('&lt;', 150000)) => t|f|t
SELECT xmlparse(document 'x') => error 2200M
SELECT xmlserialize(document x AS text) FROM t => error 2200L
CREATE VIEW v AS SELECT xmlparse(content 'a' || id), xmlserialize(content x AS text) FROM t WHERE id = 1 => ok
TABLE v => a1|<a b="1"> x &amp; y </a>
CREATE TABLE d (id int, x xml DEFAULT '<a/>'::xml) => ok
SET xmloption = document => ok
SELECT xml 'a' => error 2200M
INSERT INTO d VALUES (1, 'a') => error 2200M
INSERT INTO d VALUES (1) RETURNING x, xmlparse(content 'a'), xml_is_well_formed('a') => <a/>|a|f
