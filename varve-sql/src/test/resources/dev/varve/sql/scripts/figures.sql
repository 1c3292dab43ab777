## text
SELECT box '1,4,3,2', box ' ( (0,0) , (1e1,.5) ) ', lseg '(1,2),(3,4)', lseg '[1,2,3,4]', line '{1,2,3}', line '[(0,1),(2,5)]', line '(1,0),(1,5)', line '0,3,1,3' => (3,4),(1,2)|(10,0.5),(0,0)|[(1,2),(3,4)]|[(1,2),(3,4)]|{1,2,3}|{2,-1,1}|{-1,0,1}|{0,-1,3}
SELECT path '[(1,2),(3,4)]', path '1,2,3,4', path '(1,2)', polygon '(0,0,0,2,2,0)', circle '1,2,3', circle '((1,2),0)' => [(1,2),(3,4)]|((1,2),(3,4))|((1,2))|((0,0),(0,2),(2,0))|<(1,2),3>|<(1,2),0>
SELECT box '(1,2)' => error 22P02
SELECT box '[(1,2),(3,4)]' => error 22P02
SELECT polygon '((1,2),(3,4)' => error 22P02
SELECT polygon '1,2,3' => error 22P02
SELECT path '[]' => error 22P02
SELECT circle '<(1,2),-1>' => error 22P02
SELECT line '{0,0,1}' => error 22P02
SELECT ARRAY[box '0,0,1,1', NULL], ('{(1,1),(0,0);(5,5),(2,2)}'::box[])[2], ARRAY[circle '0,0,1'] => {(1,1),(0,0);NULL}|(5,5),(2,2)|{"<(0,0),1>"}
SELECT typname, oid, typarray, typlen, typdelim, typcategory, typinput FROM pg_type WHERE typname IN ('box', '_box', 'circle', 'line', 'lseg', 'path', 'polygon', 'xml', 'macaddr8') ORDER BY 1 => _box|1020|0|-1|;|A|array_in; box|603|1020|32|;|G|box_in; circle|718|719|24|,|G|circle_in; line|628|629|24|,|G|line_in; lseg|601|1018|32|,|G|lseg_in; macaddr8|774|775|8|,|U|macaddr8_in; path|602|1019|-1|,|G|path_in; polygon|604|1027|-1|,|G|poly_in; xml|142|143|-1|,|U|xml_in
## operators
CREATE TABLE t (id int PRIMARY KEY, b box, c circle, g polygon, p path DEFAULT '[(0,0),(4,0),(4,3)]', s lseg DEFAULT '0,0,4,0') => ok
INSERT INTO t VALUES (1, box(point(0, 0), point(4, 2)), circle(point(2, 2), 2), '(0,0),(4,0),(4,4),(2,1),(0,4)') => ok 1
SELECT area(b), width(b), height(b), center(b), b[0], (b[1])[0], b[2], radius(c), diameter(c), area(c), npoints(g), length(p), length(pclose(p)), area(p), area(pclose(p)), isopen(p), length(s) FROM t => 8|4|2|(2,1)|(4,2)|0|NULL|2|4|12.566370614359172|5|7|12|NULL|6|t|4
SELECT b::polygon, lseg(b), g::box, point(g), g::path, pclose(p)::polygon, b + point(1, 2), c - point(1, 2), line(point(0, 0), point(1, 2)), point('1, 2') FROM t => ((0,0),(0,2),(4,2),(4,0))|[(4,2),(0,0)]|(4,4),(0,0)|(2,1.8)|((0,0),(4,0),(4,4),(2,1),(0,4))|((0,0),(4,0),(4,3))|(5,4),(1,2)|<(1,0),2>|{2,-1,0}|(1,2)
SELECT p::polygon FROM t => error 22023
SELECT count(*) FILTER (WHERE b @> q), count(*) FILTER (WHERE q <@ c), count(*) FILTER (WHERE g @> q), count(*) FILTER (WHERE q <@ p), count(*) FILTER (WHERE q <@ pclose(p)), count(*) FILTER (WHERE q <@ s), sum(q <-> b)::real, sum(c <-> q)::real, sum(q <-> g)::real, sum(q <-> p)::real, sum(q <-> s)::real, sum(q <-> line '{1,2,3}')::real FROM t, (SELECT point(x / 2.0, y / 2.0) q FROM generate_series(-2, 10) x, generate_series(-2, 10) y) v => 45|49|55|15|33|9|178.68413|114.713196|97.63942|261.14496|388.8666|680.21185
SELECT b && '4,2,9,9', b && '0,3,9,9', b @> box '1,1,2,2', b <@ box '1,1,2,2', b << '5,0,6,0', b >> '5,0,6,0', b <-> box '4,4,6,6', c && '5,2,1', c @> circle '3,2,1', c <-> circle '9,2,1' FROM t => t|f|t|f|t|f|5|t|t|4
SELECT b = '0,0,1,8', b ~= '0,0,1,8', b ~= '4,0,0,2', c < '0,0,3', p > '9,9', s = '0,0,0,4', s <= '0,0,0,4', g ~= '(4,4),(4,0),(0,0),(0,4),(2,1)', point(1, 2) ~= '(1,2)' FROM t => t|f|t|t|t|f|t|t|t
## a user's names come first
CREATE TYPE line AS (item text) => @varve ok
CREATE FUNCTION area(text) RETURNS int RETURN 7 => @varve ok
CREATE TABLE t (own line, built_in pg_catalog.line) => @varve ok
INSERT INTO t VALUES ('(nut)', '{1,2,3}') RETURNING (own).item, built_in, area('x') => @varve nut|{1,2,3}|7
SELECT format_type(atttypid, NULL)::regtype = atttypid FROM pg_attribute WHERE attrelid = 't'::regclass => @varve t; t
