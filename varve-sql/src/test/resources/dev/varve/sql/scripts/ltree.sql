## Text
CREATE EXTENSION ltree => ok
SELECT 'a.b-c.D_1'::ltree, ''::ltree, 'a*@%|b.!c|d{1,}.*{,2}.*{3}.*{0,}.e{,}.f{1}'::lquery => a.b-c.D_1|''|a%@*|b.!c|d{1,}.*{,2}.*{3}.*.e{,}.f{1}
SELECT 'a|b|c&d*'::ltxtquery, ' !a & !( b@ | c% ) & (d|e)'::ltxtquery, '!!a'::ltxtquery => ( a | b ) | c & d*|!a & !( b@ | c% ) & ( d | e )|!( !a )
SELECT 'a..b'::ltree => error 42601
SELECT 'a.'::ltree => error 42601
SELECT 'a b'::ltree => error 42601
SELECT repeat('x', 1001)::ltree => error 42622
SELECT (repeat('x.', 65535) || 'x')::ltree => error 54000
SELECT ''::lquery => error 42601
SELECT '*{2,1}'::lquery => error 42601
SELECT '*{}'::lquery => error 42601
SELECT '*{100000}'::lquery => error 54000
SELECT '!*'::lquery => error 42601
SELECT 'a & (b'::ltxtquery => error 42601
SELECT (repeat('(', 1000) || 'a')::ltxtquery => @varve error 54000

## Functions
CREATE EXTENSION ltree => ok
SELECT nlevel('a.b.c'), nlevel(''), subltree('a.b.c.d', 1, 3), subpath('a.b.c.d', 1), subpath('a.b.c.d', -2, 1), subpath('a.b.c.d', 0, -1), subpath('a.b', 1, 0), subpath('a.b', 1, 9) => 3|0|b.c|b.c.d|c|a.b.c|''|b
SELECT subpath('a.b', 2) => error 22023
SELECT subltree('a.b', 1, 0) => error 22023
SELECT index('a.b.c.b.c', 'b.c'), index('a.b.c.b.c', 'b.c', 2), index('a.b.c.b.c', 'b.c', -2), index('a', 'x'), index('a', '') => 1|3|3|-1|-1
SELECT lca('a.b.c', 'a.b.c.d'), lca('a.b', 'x.y', 'a.c'), lca(ARRAY['a.b.c'::ltree]), lca('', 'a'), lca('{}'::ltree[]) => a.b|''|a.b|NULL|NULL
SELECT 'a.b'::ltree || 'c', 'x'::text || 'a'::ltree, ''::ltree || 'a'::text, text2ltree('a.b'), ltree2text('a.b'), pg_typeof('a'::ltree || 'b'::text) => a.b.c|x.a|a|a.b|a.b|ltree
SELECT '{a.b,c}'::ltree[] @> 'a.b.c'::ltree, '{a.b,c}'::ltree[] <@ 'a'::ltree, 'c.d'::ltree <@ '{a.b,c}'::ltree[], '{a.b,c}'::ltree[] ~ '*.b', '{a.b,c}'::ltree[] @ 'x', '{a,c}'::ltree[] @> 'a.b', '{a}'::ltree[] || '{b}', '{a}'::ltree[] && '{a}' => t|t|t|t|f|t|{a,b}|t
SELECT '{a,NULL}'::ltree[] ~ 'a' => error 22004
SELECT 'a.b'::ltree ? '{x,a.*}', 'a.*'::lquery ~ 'a.b'::ltree, 'b'::ltxtquery @ 'a.b'::ltree => t|t|t

## Searches
CREATE EXTENSION ltree => ok
CREATE TABLE t (p ltree PRIMARY KEY, more ltree[]) => ok
CREATE INDEX ON t USING gist (p) => ok
CREATE INDEX ON t USING gist (more) => ok
INSERT INTO t SELECT p, ARRAY[p] FROM unnest('{"",a,a.b,a-,a.b.c,a.b.b.c,ab,ab.c,A.x_yz,b.a.b,a.a.a.a}'::ltree[]) p => ok 11
INSERT INTO t SELECT (repeat('long.', n) || 'long')::ltree FROM unnest('{10,30,60,90}'::int[]) n => ok 4
SELECT p FROM t WHERE nlevel(p) < 5 ORDER BY p => ''; A.x_yz; a; a.a.a.a; a.b; a.b.b.c; a.b.c; a-; ab; ab.c; b.a.b
SELECT p FROM t WHERE p <@ 'a' ORDER BY p => a; a.a.a.a; a.b; a.b.b.c; a.b.c
SELECT p FROM t WHERE p @> 'a.b.c.d' ORDER BY p => ''; a; a.b; a.b.c
SELECT nlevel(p) FROM t WHERE p @> (repeat('long.', 70) || 'x')::ltree ORDER BY 1 => 0; 11; 31; 61
SELECT nlevel(p) FROM t WHERE p <@ (repeat('long.', 50) || 'long')::ltree ORDER BY 1 => 61; 91
SELECT p FROM t WHERE p ~ 'a.b.*{1,}' ORDER BY p => a.b.b.c; a.b.c
SELECT p FROM t WHERE more <@ 'a.b'::ltree ORDER BY p => a.b; a.b.b.c; a.b.c
SELECT q, (SELECT string_agg(p::text, ' ' ORDER BY p) FROM t WHERE p ~ q::lquery AND nlevel(p) < 5) FROM unnest(ARRAY['*', 'a*', '*.b.*', '!a.*', 'a.b{1,2}.c', 'a@.y*%', '*{,1}.!b{1,}', 'a{2,}.*{1}', '*.a|c', 'a.!b{0}', '*.b{0,1}.c']) q => *|' A.x_yz a a.a.a.a a.b a.b.b.c a.b.c a- ab ab.c b.a.b'; a*|a a- ab; *.b.*|a.b a.b.b.c a.b.c b.a.b; !a.*|A.x_yz a- ab ab.c b.a.b; a.b{1,2}.c|a.b.b.c a.b.c; a@.y*%|A.x_yz; *{,1}.!b{1,}|A.x_yz a a.a.a.a a- ab ab.c; a{2,}.*{1}|a.a.a.a; *.a|c|a a.a.a.a a.b.b.c a.b.c ab.c; a.!b{0}|a; *.b{0,1}.c|a.b.b.c a.b.c ab.c
SELECT q, (SELECT string_agg(p::text, ' ' ORDER BY p) FROM t WHERE p @ q::ltxtquery AND nlevel(p) < 5) FROM unnest(ARRAY['a & !b', 'c | yz%', 'a* & (c | X@*)']) q => a & !b|a a.a.a.a; c | yz%|A.x_yz a.b.b.c a.b.c ab.c; a* & (c | X@*)|a.b.b.c a.b.c ab.c
