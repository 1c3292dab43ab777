# inet, cidr and macaddr.

## Input and output
SELECT '10.0.0.7'::inet, '10.0.0.7/32'::inet, '10.0.0.7/20'::inet, '10.0.0.7'::inet::text, '172.16/12'::inet => 10.0.0.7|10.0.0.7|10.0.0.7/20|10.0.0.7/32|172.16.0.0/12
SELECT '10'::cidr, '172.16'::cidr, '130'::cidr, '200.1'::cidr, '224'::cidr, '240'::cidr, '10.2.3.4'::cidr, '10/24'::cidr => 10.0.0.0/8|172.16.0.0/16|130.0.0.0/16|200.1.0.0/24|224.0.0.0/4|240.0.0.0/32|10.2.3.4/32|10.0.0.0/24
SELECT '2001:DB8:0:0:1:0:0:1'::inet, '1:0:2:3:4:5:6:7'::inet, '::'::inet, '::1'::inet, '::2'::inet, '::1.2.3.4'::inet, '::ffff:10.0.0.1/120'::inet, 'fe80::/10'::cidr => 2001:db8::1:0:0:1|1:0:2:3:4:5:6:7|::|::1|::2|::1.2.3.4|::ffff:10.0.0.1/120|fe80::/10
SELECT '10.0.0'::inet => error 22P02
SELECT '10.0.0.256'::inet => error 22P02
SELECT '10.0.0.1/33'::inet => error 22P02
SELECT '10.0.0.1/24'::cidr => error 22P02
SELECT '1::2::3'::inet => error 22P02
SELECT 'localhost'::inet => error 22P02
SELECT '::1/129'::inet => error 22P02
SELECT '10.0.0.9/29'::inet::cidr, '10.0.0.8/29'::cidr::inet, ARRAY['::1'::inet, '1.2.3.4'], inet '8.8.8.8' => @types cidr cidr, inet inet, array _inet, inet inet

## Functions
CREATE TABLE t (a inet) => ok
INSERT INTO t VALUES ('172.20.5.9/14'), ('0.0.0.0/0'), ('9.9.9.9'), ('2001:db8:0:7::5/64'), ('2001:db8::/32'), ('::/0'), ('::ffff:1.2.3.4'), ('ff00::/8') => ok 8
SELECT host(a), text(a), abbrev(a), family(a), masklen(a) FROM t ORDER BY a => 0.0.0.0|0.0.0.0/0|0.0.0.0/0|4|0; 9.9.9.9|9.9.9.9/32|9.9.9.9|4|32; 172.20.5.9|172.20.5.9/14|172.20.5.9/14|4|14; ::|::/0|::/0|6|0; ::ffff:1.2.3.4|::ffff:1.2.3.4/128|::ffff:1.2.3.4|6|128; 2001:db8::|2001:db8::/32|2001:db8::/32|6|32; 2001:db8:0:7::5|2001:db8:0:7::5/64|2001:db8:0:7::5/64|6|64; ff00::|ff00::/8|ff00::/8|6|8
SELECT network(a), abbrev(network(a)), broadcast(a), netmask(a), hostmask(a) FROM t ORDER BY a => 0.0.0.0/0|0/0|255.255.255.255/0|0.0.0.0|255.255.255.255; 9.9.9.9/32|9.9.9.9/32|9.9.9.9|255.255.255.255|0.0.0.0; 172.20.0.0/14|172.20/14|172.23.255.255/14|255.252.0.0|0.3.255.255; ::/0|::/0|ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff/0|::|ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff; ::ffff:1.2.3.4/128|::ffff:1.2.3.4/128|::ffff:1.2.3.4|ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff|::; 2001:db8::/32|2001:db8/32|2001:db8:ffff:ffff:ffff:ffff:ffff:ffff/32|ffff:ffff::|::ffff:ffff:ffff:ffff:ffff:ffff; 2001:db8:0:7::/64|2001:db8::7/64|2001:db8:0:7:ffff:ffff:ffff:ffff/64|ffff:ffff:ffff:ffff::|::ffff:ffff:ffff:ffff; ff00::/8|ff00::/8|ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff/8|ff00::|ff:ffff:ffff:ffff:ffff:ffff:ffff:ffff
SELECT set_masklen(a, 9), set_masklen(a::cidr, 9), set_masklen(a, -1), ~a FROM t ORDER BY a => 0.0.0.0/9|0.0.0.0/9|0.0.0.0|255.255.255.255/0; 9.9.9.9/9|9.0.0.0/9|9.9.9.9|246.246.246.246; 172.20.5.9/9|172.0.0.0/9|172.20.5.9|83.235.250.246/14; ::/9|::/9|::|ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff/0; ::ffff:1.2.3.4/9|::/9|::ffff:1.2.3.4|ffff:ffff:ffff:ffff:ffff:0:fefd:fcfb; 2001:db8::/9|2000::/9|2001:db8::|dffe:f247:ffff:ffff:ffff:ffff:ffff:ffff/32; 2001:db8:0:7::5/9|2000::/9|2001:db8:0:7::5|dffe:f247:ffff:fff8:ffff:ffff:ffff:fffa/64; ff00::/9|ff00::/9|ff00::|ff:ffff:ffff:ffff:ffff:ffff:ffff:ffff/8
SELECT min(a), max(a) FROM t => 0.0.0.0/0|ff00::/8
SELECT set_masklen('1.1.1.1'::inet, 33) => error 22023
SELECT inet_merge('10.1.0.0/16', '10.3.0.1'), inet_same_family('::1', '1.1.1.1') => 10.0.0.0/14|f
SELECT inet_merge('::1', '1.1.1.1') => error 22023

## Operators
SELECT n << m, n <<= m, n >> m, n >>= m, n && m FROM (VALUES (inet '10.1.2.3', cidr '10/8'), ('10.1.2.3/8', '10/8'), ('10.0.0.0/7', '10/8'), ('11.0.0.1', '10/8'), ('::1', '0/0')) v (n, m) => t|t|f|f|t; f|t|f|t|t; f|f|t|t|t; f|f|f|f|f; f|f|f|f|f
SELECT inet '10.0.0.250/8' + 10, 1 + inet '::ffff', inet '10.0.1.0' - 1, inet '10.0.0.0' - inet '10.0.1.0', inet '10.9.8.7/8' & '255.255.0.0', inet '10.0.0.0/8' | '0.0.0.9/16' => 10.0.1.4/8|::0.1.0.0|10.0.0.255|-256|10.9.0.0|10.0.0.9/16
SELECT inet '255.255.255.255' + 1 => error 22003
SELECT inet '::' - 1 => error 22003
SELECT inet '1::' - inet '::' => error 22003
SELECT inet '1.1.1.1' & inet '::1' => error 22023

## Keys have the order of values
CREATE TABLE t (a inet PRIMARY KEY, c cidr UNIQUE) => ok
INSERT INTO t VALUES ('10.0.0.200/8', '10/8'), ('10.0.0.1/9', '10/9'), ('10.128.0.0/9', NULL), ('::1', '::1'), ('10.0.0.0/7', '10/7'), ('9.255.255.255', NULL), ('10.0.0.1/8', NULL), ('200.0.0.1', NULL) => ok 8
INSERT INTO t VALUES ('10.0.0.200/8', NULL) => error 23505
SELECT a FROM t ORDER BY a => 9.255.255.255; 10.0.0.0/7; 10.0.0.1/8; 10.0.0.200/8; 10.0.0.1/9; 10.128.0.0/9; 200.0.0.1; ::1
SELECT a FROM t ORDER BY a + 0 DESC => ::1; 200.0.0.1; 10.128.0.0/9; 10.0.0.1/9; 10.0.0.200/8; 10.0.0.1/8; 10.0.0.0/7; 9.255.255.255
SELECT a FROM t WHERE a > '10.0.0.1/8' AND a < '::' ORDER BY a => 10.0.0.200/8; 10.0.0.1/9; 10.128.0.0/9; 200.0.0.1
SELECT a FROM t WHERE a << '10/7' ORDER BY a => 10.0.0.1/8; 10.0.0.200/8; 10.0.0.1/9; 10.128.0.0/9
SELECT a FROM t WHERE c = '10/9' => 10.0.0.1/9
SELECT x.a FROM t x JOIN t y ON x.a = y.c ORDER BY 1 => 10.0.0.0/7; ::1

## macaddr
SELECT 'AA:0b:1:22:33:44'::macaddr, 'aa-0b-01-22-33-44'::macaddr, 'aa0b01:223344'::macaddr, 'aa0b.0122.3344'::macaddr, 'aa0b01223344'::macaddr => aa:0b:01:22:33:44|aa:0b:01:22:33:44|aa:0b:01:22:33:44|aa:0b:01:22:33:44|aa:0b:01:22:33:44
SELECT 'aa:0b:01:22:33'::macaddr => error 22P02
SELECT 'aa0b:0122:3344'::macaddr => error 22P02
CREATE TABLE t (m macaddr PRIMARY KEY) => ok
INSERT INTO t VALUES ('ff:00:00:00:00:01'), ('01:02:03:04:05:06') => ok 2
SELECT m, trunc(m), ~m, m & '0f:0f:0f:0f:0f:0f', m | '00:00:00:00:00:f0' FROM t ORDER BY m => 01:02:03:04:05:06|01:02:03:00:00:00|fe:fd:fc:fb:fa:f9|01:02:03:04:05:06|01:02:03:04:05:f6; ff:00:00:00:00:01|ff:00:00:00:00:00|00:ff:ff:ff:ff:fe|0f:00:00:00:00:01|ff:00:00:00:00:f1
## macaddr8
SELECT m, trunc(m), ~m, macaddr8_set7bit(m), m & 'ff00ff00ff00ff00' FROM unnest('{f0-01-02-03-04-05-06-07,0800.2b01.0203}'::macaddr8[]) m ORDER BY m => 08:00:2b:ff:fe:01:02:03|08:00:2b:00:00:00:00:00|f7:ff:d4:00:01:fe:fd:fc|0a:00:2b:ff:fe:01:02:03|08:00:2b:00:fe:00:02:00; f0:01:02:03:04:05:06:07|f0:01:02:00:00:00:00:00|0f:fe:fd:fc:fb:fa:f9:f8|f2:01:02:03:04:05:06:07|f0:00:02:00:04:00:06:00
SELECT macaddr 'f8:00:2b:81:02:03'::macaddr8::macaddr => f8:00:2b:81:02:03
SELECT macaddr8 '0102030405060708'::macaddr => error 22003
SELECT macaddr8 '01:02-03:04:05:06' => error 22P02
SELECT macaddr8 '01020304050607' => error 22P02
