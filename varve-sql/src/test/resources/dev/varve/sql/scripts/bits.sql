# bit and bit varying.

## Literals and casts
SELECT B'0110', b'', X'A', 'x1F'::varbit, bit '101', B'101'::bit, B'101'::bit(5), B'101'::varbit(2), '101'::"bit" => 0110|''|1010|00011111|101|1|10100|10|101
SELECT B'012' => error 22P02
SELECT 'xG'::varbit => error 22P02
SELECT 5::bit(4), (-2)::bit(6), 300::bit(8), 3::bit, (-1)::bit(40), 1::bigint::bit(66) => 0101|111110|00101100|1|1111111111111111111111111111111111111111|000000000000000000000000000000000000000000000000000000000000000001
SELECT B'1101'::int, X'FFFFFFFF'::bit(32)::int, X'FFFFFFFF'::bit(32)::bigint, ('x' || 'c0de')::bit(16)::int, B''::int => 13|-1|4294967295|49374|0
SELECT 1::bit(33)::int => error 22003
SELECT B'1', B'1' || B'0', 3::bit(4) => @types ?column? bit, ?column? varbit, bit bit
SELECT X'0F' => 00001111

## Columns check their length
CREATE TABLE t (one bit, f bit(3) DEFAULT B'001', v bit varying(8) PRIMARY KEY) => ok
INSERT INTO t VALUES ('1', '101', ''), (B'0', DEFAULT, X'80'), (NULL, NULL, '1'), (NULL, NULL, '10'), (NULL, NULL, '01111111'), (NULL, NULL, '0') => ok 6
INSERT INTO t (one, v) VALUES ('11', '111') => error 22026
INSERT INTO t (f, v) VALUES (B'1', '111') => error 22026
INSERT INTO t (v) VALUES (B'111111111') => error 22001
INSERT INTO t (v) VALUES (B'10') => error 23505
SELECT * FROM t ORDER BY v => 1|101|''; NULL|NULL|0; NULL|NULL|01111111; NULL|NULL|1; NULL|NULL|10; 0|001|10000000
SELECT v FROM t ORDER BY v || '' DESC => 10000000; 10; 1; 01111111; 0; ''
SELECT v FROM t WHERE v >= B'1' AND v < X'80' ORDER BY v => 1; 10
SELECT v FROM t WHERE f = '001' OR one = B'1' ORDER BY v => ''; 10000000

## Operators and functions
SELECT B'1100' & B'1010', B'1100' | '1010', B'1100'::varbit # B'1010', ~B'1100', B'11' || B'00'::varbit => 1000|1110|0110|0011|1100
SELECT B'1' & B'11' => error 22026
SELECT B'1011' << 1, B'1011' >> 3, B'1011' << -1, B'1011' >> 9 => 0110|0001|0101|0000
SELECT length(B'101010101'), octet_length(B'101010101'), bit_length(B'10'), bit_count(B'10110') => 9|2|2|3
SELECT position(B'11' IN B'0101100'), position(B'111' IN B'0101100'), substring(B'0101100' FROM 3 FOR 3), substring(B'0101100' FROM 0), substring(B'0101100' FROM -1 FOR 4) => 4|0|011|0101100|01
SELECT overlay(B'000000' PLACING B'11' FROM 2), overlay(B'000000' PLACING '1' FROM 3 FOR 3) => 011000|0010
SELECT get_bit(B'010', 1), set_bit(B'010', 2, 1) => 1|011
SELECT get_bit(B'010', 3) => error 2202E
SELECT set_bit(B'010', 0, 2) => error 22023
SELECT bit_and(b), bit_or(b), bit_xor(b) FROM (VALUES (B'110'), (B'011'), (NULL)) v (b) => 010|111|101
