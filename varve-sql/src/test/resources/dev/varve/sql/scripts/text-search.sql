# tsvector, tsquery and their functions.

## Text of the types
SELECT $$pear:3,1B,3A 'it''s' fig\ tree:2c apple pear:20000$$::tsvector => 'apple' 'fig tree':2C 'it''s' 'pear':1B,3A,16383
SELECT ''::tsvector, ''::tsquery, 'x:y'::tsvector => error 42601
SELECT $$'open$$::tsvector => error 42601
SELECT 'fig:0'::tsvector => error 42601
SELECT repeat('x', 2047)::tsvector => error 54000
SELECT '!(fig | pear:*ab) & plum <2> (kiwi <-> lime) <-> !!date'::tsquery => !( 'fig' | 'pear':*AB ) & 'plum' <2> ( 'kiwi' <-> 'lime' ) <-> !!'date'
SELECT 'fig pear'::tsquery => error 42601
SELECT '(fig &'::tsquery => error 42601
SELECT 'fig <20000> pear'::tsquery => error 22023
SELECT 'English'::regconfig, 'pg_catalog.simple'::regconfig::int, 3748::regconfig, 'german_stem'::regdictionary => english|3748|simple|german_stem
SELECT 'klingon'::regconfig => error 42704

## Columns, keys and order
CREATE TABLE note (id int PRIMARY KEY, lang regconfig DEFAULT 'english', body text, words tsvector GENERATED ALWAYS AS (to_tsvector(lang, body)) STORED, saved tsquery) => ok
INSERT INTO note (id, body, saved) VALUES (1, 'Glaciers were melting', 'melt'), (2, 'Lakes', 'fig | pear'), (3, 'the lakes', 'fig & pear'), (4, NULL, 'lake'), (5, 'a lake', 'silt') => ok 5
INSERT INTO note (id, lang, body) VALUES (6, 'simple', 'The Lakes') => ok 1
CREATE INDEX ON note (words) => ok
CREATE UNIQUE INDEX ON note (saved) => ok
SELECT id, lang, words FROM note ORDER BY words, id => 3|english|'lake':2; 5|english|'lake':2; 2|english|'lake':1; 6|simple|'lakes':2 'the':1; 1|english|'glacier':1 'melt':3; 4|english|NULL
SELECT saved FROM note ORDER BY saved => 'melt'; 'silt'; 'lake'; 'fig' | 'pear'; 'fig' & 'pear'; NULL
SELECT id FROM note WHERE words = 'lake:2' ORDER BY id => 3; 5
SELECT count(DISTINCT words) FROM note => 4
SELECT id FROM note WHERE words @@ saved => 1
SELECT id FROM note WHERE body @@ 'LAKE' ORDER BY id => 2; 3; 5; 6
CREATE INDEX ON note (to_tsvector(body)) => error 42P17

## The parser
SELECT tokid, token FROM ts_parse('default', 'Mail ann.lee@mail.example.org, see https://example.org:8080/a/b?c=1 or ~/notes/v1.txt') WHERE tokid <> 12 => 1|Mail; 4|ann.lee@mail.example.org; 1|see; 14|https://; 5|example.org:8080/a/b?c=1; 6|example.org:8080; 18|/a/b?c=1; 1|or; 19|/notes/v1.txt
SELECT tokid, token FROM ts_parse('default', 'x86-64 well-known 3d-model -12 +1.5 2.5e-3 1.20.3 -1.2.3 12kg 1/2 a.b ../up') => 3|x86; 21|-64; 12|' '; 16|well-known; 11|well; 12|-; 11|known; 12|' '; 15|3d-model; 9|3d; 12|-; 11|model; 12|' '; 21|-12; 12|' '; 20|+1.5; 12|' '; 7|2.5e-3; 12|' '; 8|1.20.3; 12|' '; 12|-; 8|1.2.3; 12|' '; 3|12kg; 12|' '; 19|1/2; 12|' '; 19|a.b; 12|' ..'; 19|/up
SELECT tokid, token FROM ts_parse('default', '<p class="a>b">One &amp; two&#33;<br/><script>hidden()</script><!-- no --> 1 < 2') => 13|<p class="a>b">; 1|One; 12|' '; 23|&amp;; 12|' '; 1|two; 23|&#33;; 13|<br/>; 13|<script>; 12|hidden(); 13|</script>; 13|<!-- no -->; 12|' '; 22|1; 12|' '; 12|'< '; 22|2
SELECT alias, dictionary, lexemes FROM ts_debug('english', 'The 2 rivers') => asciiword|english_stem|{}; blank|NULL|NULL; uint|simple|{2}; blank|NULL|NULL; asciiword|english_stem|{river}
SELECT count(*), max(alias) FROM ts_token_type('default') => 23|word

## Stemming
SELECT to_tsvector('Generously hopping, hoping and agreed; skies, ponies, ties, gas, gaps, national relations, added luxuriating') => 'add':13 'agre':5 'gap':10 'gas':9 'generous':1 'hop':2 'hope':3 'luxuri':14 'nation':11 'poni':7 'relat':12 'sky':6 'tie':8
SELECT ts_lexize('english_stem', 'Them'), ts_lexize('english_stem', 'dog''s'), ts_lexize('simple', 'Them') => {}|{dog}|{them}
SET default_text_search_config = simple => ok
SELECT to_tsvector('The Lakes'), get_current_ts_config(), current_setting('default_text_search_config') => 'lakes':2 'the':1|simple|pg_catalog.simple
SET default_text_search_config = 'klingon' => error 22023

## Queries
SELECT to_tsquery('Lakes:* & !(the | rivers:B) & ''deep ice-cores''') => 'lake':* & !'river':B & 'deep' <-> 'ice-cor' <-> 'ice' <-> 'core'
SELECT to_tsquery('lake <-> (the <2> of) <-> silt'), to_tsquery('the <-> lake'), to_tsquery('the & of') => 'lake' <4> 'silt'|'lake'|''
SELECT plainto_tsquery('The deep & lakes'), phraseto_tsquery('layers of the silt') => 'deep' & 'lake'|'layer' <3> 'silt'
SELECT websearch_to_tsquery('"layers of silt" or clay -sand (rock) OR') => 'layer' <2> 'silt' | 'clay' & !'sand' & 'rock'
SELECT websearch_to_tsquery('- or "open'), websearch_to_tsquery(''), websearch_to_tsquery('lake:* orchid or-else') => 'open'|''|'lake' & 'orchid' & 'or-els' <2> 'els'
SELECT 'a'::tsquery && 'b', 'a'::tsquery || 'b & c', !! 'a | b'::tsquery, 'a'::tsquery <-> 'b', tsquery_phrase('a', 'b', 4) => 'a' & 'b'|'a' | 'b' & 'c'|!( 'a' | 'b' )|'a' <-> 'b'|'a' <4> 'b'
SELECT numnode('a & !b'), querytree('a & !b'), querytree('a | !b'), 'a & b'::tsquery @> 'b', 'a'::tsquery <@ 'b' => 4|'a'|T|t|f

## Matching
SELECT q, 'ice:1A,5 core:2 deep:4B silt'::tsvector @@ q::tsquery FROM unnest(ARRAY['ice <-> core', 'core <-> ice', 'ice:B', 'de:*B', 'silt:A', 'deep <-> silt', '!core <-> ice', 'ice <-> !core', '(ice | deep) <3> ice', '(ice <-> core) <2> deep', '!ice <-> !core', '(ice & core) <-> deep', '!sand', '']) q => ice <-> core|t; core <-> ice|f; ice:B|f; de:*B|t; silt:A|t; deep <-> silt|f; !core <-> ice|t; ice <-> !core|t; (ice | deep) <3> ice|f; (ice <-> core) <2> deep|t; !ice <-> !core|t; (ice & core) <-> deep|f; !sand|t; ''|f
SELECT 'ice'::tsvector @@ ANY ('{sand,ice}'), 'ice'::tsvector @@ ALL ('{sand,ice}') => t|f

## Editing vectors
SELECT setweight('a:1 b:2 c', 'b') || 'a:1 d:3A', setweight('a:1 b:2', 'A', '{b}'), strip('a:1 b:2'), length('a:1 b:2'::tsvector) => 'a':1B,3 'b':2B 'c' 'd':5A|'a':1 'b':2A|'a' 'b'|2
SELECT ts_delete('a:1 b:2 c', 'b'), ts_delete('a:1 b:2 c', ARRAY['a', 'c']), ts_filter('a:1A,2 b:3 c', '{a}') => 'a':1 'c'|'b':2|'a':1A
SELECT tsvector_to_array('b:1 a'), array_to_tsvector('{b,a,b}') => {a,b}|'a' 'b'
SELECT array_to_tsvector('{a,""}') => error 2200F
SELECT * FROM unnest('a:1A,2 b'::tsvector) => a|{1,2}|{A,D}; b|NULL|NULL

## JSON
SELECT to_tsvector('{"title": "Deep lakes", "tags": ["the", "ice"], "n": 3}'::json), to_tsvector('{"title": "Deep lakes", "n": "ice"}'::jsonb) => 'deep':1 'ice':5 'lake':2|'deep':3 'ice':1 'lake':4
SELECT jsonb_to_tsvector('english', '{"depth": 30, "frozen": true, "name": "Lakes"}', '["key", "numeric"]') => '30':5 'depth':3 'frozen':7 'name':1
SELECT json_to_tsvector('{}', '"keys"') => error 22023
SELECT ts_headline('english', body, 'lake'), ts_headline('english', body::varchar, 'lake') FROM (VALUES ('deep lakes')) page (body) => deep <b>lakes</b>|deep <b>lakes</b>
SELECT ts_headline('{"a": ["deep lakes", 1], "b": null}'::json, 'lake'), ts_headline('{"a": "deep lakes"}'::jsonb, 'lake') => {"a":["deep <b>lakes</b>",1],"b":null}|{"a": "deep <b>lakes</b>"}

## Ranking
SELECT q, ts_rank(v, q::tsquery), ts_rank_cd(v, q::tsquery) FROM (SELECT 'ice:1A,5,9B core:2,30 deep:4C silt'::tsvector v) d, unnest(ARRAY['ice', 'ice & core', 'ice | deep', 'ice <-> core', 'ice & silt', 'ice & sand', 'co:* & !sand']) q => ice|0.6501442|1.5; ice & core|0.4760712|0.22277057; ice | deep|0.38586482|1.7; ice <-> core|0.4760712|0.18181819; ice & silt|6.661338e-16|0; ice & sand|1e-20|0; co:* & !sand|1e-20|0.2
SELECT n, ts_rank('ice:1A,5 core:2,30', 'ice & core', n), ts_rank_cd('{0.3,-1,0.5,0.9}', 'ice:1A,5 core:2,30', 'ice & core', n) FROM unnest(ARRAY[1, 2, 4, 8, 16, 32, 63]) n => 1|0.16390303|0.34919024; 2|0.09514276|0.14050001; 4|0.38057104|0.107047625; 8|0.19028552|0.28100002; 16|0.24011359|0.35458252; 32|0.27566206|0.35979515; 63|0.012761451|0.005218211
SELECT ts_rank('{1,1}', 'a'::tsvector, 'a'::tsquery) => error 2202E

## Headlines
CREATE TABLE page AS SELECT 'Each year a <i>glacial</i> lake lays down two layers: coarse silt in summer, and fine clay in winter. Counting the layers of a well-kept core dates it to the year, as rings date a tree, and thick silt marks a warm summer.'::text AS body => ok 1
SELECT ts_headline(body, to_tsquery('clay & layers')) FROM page => <b>layers</b>: coarse silt in summer, and fine <b>clay</b> in winter. Counting the <b>layers</b> of a well
SELECT ts_headline(body, phraseto_tsquery('thick silt'), 'MinWords=3, MaxWords=6, StartSel=[, StopSel="]"') FROM page => [thick] [silt] marks
SELECT ts_headline(body, to_tsquery('silt | kept'), 'MaxFragments=3, MinWords=2, MaxWords=5, FragmentDelimiter='' / ''') FROM page => layers: coarse <b>silt</b> in summer / well-<b>kept</b> core dates / thick <b>silt</b> marks a warm
SELECT ts_headline(body, to_tsquery('glac:*'), 'HighlightAll=true'), ts_headline(body, 'sand') FROM page => Each year a <i><b>glacial</b></i> lake lays down two layers: coarse silt in summer, and fine clay in winter. Counting the layers of a well-kept core dates it to the year, as rings date a tree, and thick silt marks a warm summer.|Each year a  glacial  lake lays down two layers: coarse silt in summer, and fine
SELECT ts_headline('a', 'a'::tsquery, 'MinWords=40') => error 22023
SELECT ts_headline('a', 'a'::tsquery, 'Colour=red') => error 22023

## Rewriting
SELECT ts_rewrite('ice & core & deep | !(core & ice)', 'core & ice'::tsquery, 'sample | drill') => !( 'sample' | 'drill' ) | 'deep' & ( 'drill' | 'sample' )
SELECT ts_rewrite('ice <-> core & silt', 'ice'::tsquery, ''), ts_rewrite('!ice', 'ice'::tsquery, '') => 'silt' & 'core'|''

## The catalog
SELECT count(*), min(cfgname) FROM pg_ts_config c JOIN pg_ts_parser p ON p.oid = cfgparser => 30|arabic
SELECT dictname, tmplname, dictinitoption FROM pg_ts_dict JOIN pg_ts_template t ON t.oid = dicttemplate WHERE dictname ~ '^(si|e)' ORDER BY 1 => english_stem|snowball|language = 'english', stopwords = 'english'; estonian_stem|snowball|language = 'estonian'; simple|simple|NULL
SELECT mapdict::regdictionary, count(*) FROM pg_ts_config_map WHERE mapcfg = 'russian'::regconfig GROUP BY 1 ORDER BY 1 => simple|13; english_stem|3; russian_stem|3

## Functions that run a query
CREATE TABLE doc AS SELECT v::tsvector FROM (VALUES ('ice:1A,2 core:3'), ('ice silt:4B'), (NULL)) t (v) => ok 3
SELECT * FROM ts_stat('SELECT v FROM doc') ORDER BY word => core|1|1; ice|2|3; silt|1|1
SELECT * FROM ts_stat('SELECT v FROM doc', 'ab') ORDER BY word => ice|1|1; silt|1|1
SELECT * FROM ts_stat('SELECT 1') => error 22023
SELECT * FROM ts_stat('DELETE FROM doc RETURNING v') => error 0A000
SELECT ts_rewrite('ice & core', $$VALUES ('ice'::tsquery, 'snow | firn'::tsquery), ('firn', 'frost')$$) => 'core' & ( 'snow' | 'frost' )
SELECT tsvector('a:1 b:2') @@ tsquery('a <-> b') => t
