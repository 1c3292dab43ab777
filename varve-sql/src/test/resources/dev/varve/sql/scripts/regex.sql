## Classes, anchors and escapes
SELECT 'x9' ~ '^[[:alpha:]][[:digit:]]$', 'dig' ~ '[[:digit:]]', '_' ~ '[[:punct:]]', 'F' ~ '[[:xdigit:]]', ']' ~ '[]a]', '-' ~ '[a-]' => t|f|t|t|t|t
SELECT regexp_replace('one two  three', '[[:space:]]+', '_', 'g'), regexp_replace('a1-b2', '[^\w]|[\d]', '', 'g') => one_two_three|ab
SELECT regexp_replace('cat concat cats', '\mcat\M', 'X', 'g'), regexp_replace('ab cd', '\y', '|', 'g'), regexp_replace('ab cd', '\Y', '|', 'g'), 'a b' ~ '[[:<:]]b[[:>:]]' => X concat cats||ab| |cd||a|b c|d|t
SELECT E'7\n' ~ '^7$', E'7\n' ~ '(?n)^7$', E'a\nb' ~ 'a.b', E'a\nb' ~ '(?p)a[^x]b', E'a\nb' ~ '(?w)a$.^b', E'a\n' ~ 'a\Z' => f|t|t|f|t|f
SELECT 'A' ~ '\x41', 'A' ~ '\101', 'é' ~ '\u00e9', '😀' ~ '^.$', '😀' ~ '\U0001F600', E'\b' ~ '\b', 'a b' ~ 'a\b', '\' ~ '\B', ' ' ~ '[[.space.]]' => t|t|t|t|t|t|f|t|t
SELECT 'ab' ~ '(?x) a  b # note', 'AB' ~ '(?i)ab', 'a.b' ~ '***=a.b', 'axb' ~ '(?q)a.b', 'aa' ~ '(?b)^\(a\)\1$', 'a+' ~ '(?b)a+$', 'd' ~ '(?e)\d', 'a{x' ~ 'a{x' => t|t|t|f|t|t|t|t
SELECT 'Ab' ~* '^[a-b]+$', 'Ab' !~ 'a', 'Ab' !~* 'a', 'aA' ~* '(a)\1', 'a' ~* '[^A]', NULL ~ 'a' => t|t|f|t|f|NULL
SELECT 'é' ~ '\w', 'é' ~ '[[:alpha:][:print:]]', 'é' ~ '\W', 'éa' ~ '\ma', chr(8195) ~ '\s' => f|f|t|t|f
SELECT 'a' ~ '(a' => error 2201B
SELECT 'a' ~ '[[:letter:]]' => error 2201B
SELECT 'a' ~ 'a{3,2}' => error 2201B
SELECT 'a' ~ '[z-a]' => error 2201B
SELECT regexp_like('a', 'a', 'k') => error 22023
SELECT 'abab' ~ '(?<pair>ab)\k<pair>' => error 2201B
SELECT 'äb' ~ '***java:^\p{L}++$', 'abab' ~ '***java:(?<pair>ab)\k<pair>' => @varve t|t
SELECT 'äb' ~ '^\p{L}+$', substring('category' FROM '\p{N}?(?:cat|category)'), 'a b' ~ '\p{N}?a\y' => @varve t|category|t

## The longest match, and preferences
SELECT substring('category' FROM 'cat|category'), regexp_match('abcd', '(a|ab)(c|bcd)(d*)') => category|{ab,c,d}
SELECT regexp_match('id=1234;', '(.*)(\d+)'), regexp_match('id=1234;', '(.*?)(\d+)'), regexp_match('id=1234;', '(?:(.*?)(\d+)){1,1}') => {id=123,4}|{id=,1}|{id=,1234}
SELECT regexp_match('aaa', '(a*)+'), regexp_match('aaa', '(a*)*'), regexp_match('abab', '(?:(a)|(b))*'), regexp_match('b', '(a)?b') => {""}|{aaa}|{NULL,b}|{NULL}
SELECT regexp_match('the the end', '(\w+) \1'), regexp_match('xabcabcy', '(.+)\1'), regexp_match('1 22 333', '(\d)\1{2}') => {the}|{abc}|{3}
SELECT regexp_replace('1234567', '(?<=\d)(?=(\d{3})+$)', ',', 'g'), 'pass1word' ~ '^(?=.*\d)(?!.*\s).{8,}$' => 1,234,567|t
SELECT repeat('xy', 20000) ~ '^(x|y)*$', length(substring(repeat('xy', 20000) FROM '^((?:x|y)*)y$')) => t|39999

## Functions
SELECT regexp_replace('a1b22', '(\d)(\d)?', '[\2|\1|\&|\\|\q]', 'g'), regexp_replace('abc', 'x*', '-', 'g'), regexp_replace('😀😀', '', '.', 'g') => a[|1|1|\|\q]b[2|2|22|\|\q]|-a-b-c-|.😀.😀.
SELECT regexp_replace('a.a.a.a', 'a', 'X', 2), regexp_replace('a.a.a.a', 'A', 'X', 2, 2, 'i'), regexp_replace('a.a.a.a', 'a', 'X', 2, 0), regexp_replace('aa', 'a', 'X', 9) => a.X.a.a|a.a.X.a|a.X.X.X|aa
SELECT regexp_count('banana', 'an'), regexp_count('banana', 'A', 3, 'i'), regexp_count('ab', ''), regexp_count('ab', '', 4) => 2|2|3|0
SELECT regexp_instr('😀 k=v', '(\w)=(\w)'), regexp_instr('k=v l=w', '(\w)=(\w)', 1, 2, 1, '', 1), regexp_instr('k', 'z'), regexp_instr('k', 'k', 1, 1, 0, '', 2) => 3|6|0|0
SELECT regexp_substr('k=v l=w', '(\w)=(\w)', 1, 2, '', 2), regexp_substr('k=v', '=', 3), regexp_substr('k', 'k', 1, 1, '', 1) => w|NULL|k
SELECT regexp_count('a', 'a', 0) => error 22023
SELECT regexp_match('a', 'a', 'g') => error 22023
SELECT * FROM regexp_matches('k=v, l=, m=x', '(\w)=(\w)?', 'g') => {k,v}; {l,NULL}; {m,x}
SELECT regexp_matches('a1b2', '\d') => {1}
SELECT regexp_split_to_array(',a,,b,', ','), regexp_split_to_array('a b', ' *'), regexp_split_to_array('', ',') => {"",a,"",b,""}|{a,b}|{""}
SELECT * FROM regexp_split_to_table('1x2X3', 'x', 'i') => 1; 2; 3

## SIMILAR TO
SELECT 'a.c' SIMILAR TO '_._', 'abc' SIMILAR TO 'a.c', 'ab12' SIMILAR TO '(a|b)+[0-9]{2}', 'abc' NOT SIMILAR TO 'b%', '5%' SIMILAR TO '_!%' ESCAPE '!', '_' SIMILAR TO '[[:digit:]_]' => t|f|t|t|t|t
SELECT substring('key=value;' SIMILAR '%=/"%/";' ESCAPE '/'), substring('ab' FROM 'a!"_!"' FOR '!'), substring('ab' SIMILAR 'x' ESCAPE '/') => value|b|NULL
SELECT 'a' SIMILAR TO 'a' ESCAPE 'xy' => error 22025
