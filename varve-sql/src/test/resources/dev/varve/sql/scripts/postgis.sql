# Recording needs PostGIS 3.6.
## metadata
CREATE EXTENSION postgis => ok
CREATE TABLE site (id int PRIMARY KEY, yard geometry(MultiPolygonZ, 25832), free geometry, gate geography(Point), other geography) => ok
SELECT f_table_schema, f_table_name, f_geometry_column, coord_dimension, srid, type FROM geometry_columns ORDER BY 3 => public|site|free|2|0|GEOMETRY; public|site|yard|3|25832|MULTIPOLYGON
SELECT f_geography_column, coord_dimension, srid, type FROM geography_columns ORDER BY 1 => gate|2|4326|Point; other|NULL|0|Geometry
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'site'::regclass AND attnum > 1 ORDER BY attnum => geometry(MultiPolygonZ,25832); geometry; geography(Point,4326); geography
SELECT auth_name, auth_srid, srtext LIKE 'PROJCS%', proj4text LIKE '+proj=utm +zone=32 %' FROM spatial_ref_sys WHERE srid = 25832 => EPSG|25832|t|t
SELECT addgeometrycolumn('site', 'road', 4326, 'LINESTRING', 3), addgeometrycolumn('public', 'site', 'spot', 0, 'POINT', 2) => 'public.site.road SRID:4326 TYPE:LINESTRING DIMS:3 '|'public.site.spot SRID:0 TYPE:POINT DIMS:2 '
SELECT addgeometrycolumn('site', 'bad', 99999, 'POINT', 2) => error P0001
INSERT INTO site (id, spot) VALUES (1, 'POINT(1 2)') => ok 1
SELECT updategeometrysrid('site', 'spot', 3857) => public.site.spot SRID changed to 3857
SELECT find_srid('public', 'site', 'road'), st_asewkt(spot) FROM site => 4326|SRID=3857;POINT(1 2)
SELECT dropgeometrycolumn('site', 'id') => error P0001
SELECT dropgeometrycolumn('site', 'road') => public.site.road effectively removed.
DELETE FROM geometry_columns => ok
SELECT count(*) FROM geometry_columns => 3
INSERT INTO spatial_ref_sys (srid, auth_name) VALUES (990001, 'site') => ok 1
SELECT extconfig::regclass[], postgis_version() LIKE '3.%' FROM pg_extension WHERE extname = 'postgis' => {spatial_ref_sys}|t
SELECT deptype FROM pg_depend WHERE objid = 'spatial_ref_sys'::regclass AND refclassid = 'pg_extension'::regclass => e
DROP TABLE spatial_ref_sys => error 2BP01
DROP VIEW geometry_columns CASCADE => error 2BP01
DROP EXTENSION postgis => error 2BP01
DROP EXTENSION postgis CASCADE => ok
SELECT to_regclass('spatial_ref_sys'), to_regproc('find_srid'), * FROM site => NULL|NULL|1
## boxes and edits
CREATE EXTENSION postgis => ok
CREATE TABLE t (id int PRIMARY KEY, g geometry) => ok
SELECT st_extent(g) FROM t => NULL
INSERT INTO t VALUES (1, 'POINT(1 2 3)'), (2, 'LINESTRING(-1 0,4 0.5)'), (3, 'POINT EMPTY'), (4, NULL) => ok 4
SELECT st_extent(g), st_xmax(st_extent(g)), st_zmax(st_3dextent(g)), st_astext(st_extent(g)) FROM t => BOX(-1 0,4 2)|4|3|POLYGON((-1 0,-1 2,4 2,4 0,-1 0))
SELECT box2d(g), box3d(g), st_zmflag(g) FROM t ORDER BY id => BOX(1 2,1 2)|BOX3D(1 2 3,1 2 3)|2; BOX(-1 0,4 0.5)|BOX3D(-1 0 0,4 0.5 0)|0; NULL|NULL|0; NULL|NULL|NULL
SELECT id FROM t WHERE g && 'BOX(0 1,2 3)'::box2d AND g && st_setsrid('BOX3D(0 0,5 5)'::box3d, 0) => 1
SELECT 'box(3 4, 1 2)'::box2d, st_expand(st_makebox2d(st_point(0, 0), st_point(1, 2)), 1), 'BOX3D(1 2 3,4 5 6)'::box3d::box2d => BOX(1 2,3 4)|BOX(-1 -1,2 3)|BOX(1 2,4 5)
SELECT st_asewkt(st_tileenvelope(2, 1, 3), 2), st_geohash(st_point(10.75, 59.91)), st_geohash('LINESTRING(10.75 59.91,10.76 59.92)'::geometry), st_geohash(st_point(-3, 0), 4) => SRID=3857;POLYGON((-10018754.17 -20037508.34,-10018754.17 -10018754.17,0 -10018754.17,0 -20037508.34,-10018754.17 -20037508.34))|u4xsud7cj1kyrm3pry62|u4xsu|ebjb
SELECT path, st_astext(geom) FROM st_dump('GEOMETRYCOLLECTION(POINT(1 2),MULTILINESTRING((0 0,1 1),(2 2,3 3)))') => {1}|POINT(1 2); {2,1}|LINESTRING(0 0,1 1); {2,2}|LINESTRING(2 2,3 3)
SELECT (st_dump(g)).path, st_astext((st_dump(g)).geom) FROM t ORDER BY id => {}|POINT Z (1 2 3); {}|LINESTRING(-1 0,4 0.5)
SELECT path, st_astext(geom) FROM st_dumppoints('GEOMETRYCOLLECTION(POINT(1 2),POLYGON((0 0,1 0,1 1,0 0)))') => {1,1}|POINT(1 2); {2,1,1}|POINT(0 0); {2,1,2}|POINT(1 0); {2,1,3}|POINT(1 1); {2,1,4}|POINT(0 0)
SELECT path, st_astext(geom) FROM st_dumprings('POLYGON((0 0,9 0,9 9,0 0),(5 1,6 1,6 2,5 1))') => {0}|POLYGON((0 0,9 0,9 9,0 0)); {1}|POLYGON((5 1,6 1,6 2,5 1))
SELECT st_astext(st_forcerhr(g)), st_astext(st_forcepolygonccw(g)), st_nrings(g), st_astext(st_snaptogrid(g, 10)) FROM geometry('POLYGON((0 0,9 0,9 9,0 0),(6 1,7 1,7 2,6 1))') g => POLYGON((0 0,9 9,9 0,0 0),(6 1,7 1,7 2,6 1))|POLYGON((0 0,9 0,9 9,0 0),(6 1,7 2,7 1,6 1))|2|POLYGON((0 0,10 0,10 10,0 0))
SELECT st_astext(st_flipcoordinates(g)), st_astext(st_scale(g, 2, 3)), st_astext(st_rotate(g, 1), 6), st_astext(st_affine(g, 1, 2, 3, 4, 5, 6)) FROM t WHERE id < 4 ORDER BY id => POINT Z (2 1 3)|POINT Z (2 6 3)|POINT Z (-1.14264 1.922076 3)|POINT Z (10 17 3); LINESTRING(0 -1,0.5 4)|LINESTRING(-2 0,8 1.5)|LINESTRING(-0.540302 -0.841471,1.740474 3.636035)|LINESTRING(4 3,10 20); POINT EMPTY|POINT EMPTY|POINT EMPTY|POINT EMPTY
SELECT st_astext(st_segmentize(g, 2), 6), st_astext(st_linesubstring(g, 0.2, 0.6), 6), st_astext(st_snaptogrid(g, 100)) FROM t WHERE id = 2 => LINESTRING(-1 0,0.666667 0.166667,2.333333 0.333333,4 0.5)|LINESTRING(-1.110223e-16 0.1,2 0.3)|LINESTRING EMPTY
SELECT st_astext(st_linemerge('MULTILINESTRING((0 0,1 1),(1 1,2 0))')), st_astext(st_collectionextract(g)), st_astext(st_collectionextract(g, 1)), st_astext(st_collectionextract(g, 3)) FROM geometry('GEOMETRYCOLLECTION(POINT(1 2),LINESTRING(0 0,1 1))') g => LINESTRING(0 0,1 1,2 0)|MULTILINESTRING((0 0,1 1))|MULTIPOINT((1 2))|MULTIPOLYGON EMPTY
SELECT st_asgeojson(st_point(1, 2, 3857), 9, 0), st_asgeojson(st_point(1, 2, 4326), 9, 2) => {"type":"Point","coordinates":[1,2]}|{"type":"Point","crs":{"type":"name","properties":{"name":"EPSG:4326"}},"coordinates":[1,2]}
SELECT st_asewkt(st_transform(st_pointz(10.75, 59.91, 7, 4326), srid), 2) FROM unnest(ARRAY[3857, 32632, 25832, 3035, 4326]) srid => SRID=3857;POINT(1196684.53 8379727.58 7); SRID=32632;POINT(597868.38 6642681.51 7); SRID=25832;POINT(597868.38 6642681.51 7); SRID=3035;POINT(4363069.22 4090158.86 7); SRID=4326;POINT(10.75 59.91 7)
SELECT st_astext(st_transform(st_point(987000, 211000, 2263), 4269), 7), st_asewkt(st_transform(st_point(1000, 2000), '+proj=tmerc +lat_0=50 +lon_0=8 +datum=WGS84', 4326), 7) => POINT(-73.9900754 40.7458224)|SRID=4326;POINT(8.013953 50.01798)
## geography
CREATE EXTENSION postgis => ok
CREATE TABLE t (id int PRIMARY KEY, g geography) => ok
CREATE INDEX ON t USING gist (g) => ok
INSERT INTO t VALUES (1, 'POINT(10.75 59.91)'), (2, 'LINESTRING(-74 40.7,2.35 48.85,2.35 48.85)'), (3, 'POLYGON((170 -10,-170 -10,-170 10,170 10,170 -10),(179 -1,179 1,-179 1,-179 -1,179 -1))'), (4, 'POLYGON((0 80,120 80,-120 80,0 80))'), (5, st_point(190, 5)), (6, 'POINT EMPTY'), (7, NULL) => ok 7
SELECT g, st_asewkt(g), st_srid(g), st_x(g::geometry), st_asgeojson(g) FROM t WHERE id = 5 => 0101000020E610000000000000004065C00000000000001440|SRID=4326;POINT(-170 5)|4326|-170|{"type":"Point","coordinates":[-170,5]}
SELECT round(st_length(g)), round(st_length(g, false)), round(st_perimeter(g)), round(st_area(g) / 1000) FROM t ORDER BY id => 0|0|0|0; 5853490|5837807|0|0; 0|0|9695823|4899241582; 0|0|5795768|1634782821; 0|0|0|0; 0|0|0|0; NULL|NULL|NULL|NULL
SELECT round(st_distance(a.g, b.g)), round(st_distance(a.g, b.g, false)), round(a.g <-> b.g) FROM t a, t b WHERE a.id < b.id AND b.id < 6 ORDER BY a.id, b.id => 1343889|1341943|1341943; 12037804|12025503|12025503; 2269397|2262077|2262077; 12806699|12797141|12797141; 9793653|9783296|9783296; 3182449|3173793|3173793; 10156347|10148438|10148438; 8191012|8193308|8193308; 0|0|0; 8738725|8744037|8744037
SELECT id FROM t WHERE st_dwithin(g, 'POINT(-40 52)', 50000) => (no rows)
SELECT id FROM t WHERE st_intersects(g, 'POINT(77 89)') => 4
SELECT id FROM t WHERE st_intersects('LINESTRING(-30 40,-30 60)', g) => 2
SELECT id FROM t WHERE st_covers(g, st_point(-175, 0)) => 3
SELECT id FROM t WHERE st_covers(g, st_point(180, 0)) => (no rows)
SELECT st_covers(g, 'LINESTRING(175 5,-175 5)'), st_coveredby('LINESTRING(175 5,-160 5)', g) FROM t WHERE id = 3 => t|f
SELECT id FROM t WHERE id < 6 ORDER BY g <-> 'POINT(-179 60)' LIMIT 3 => 4; 3; 5
SELECT round(st_azimuth(g, 'POINT(0 0)')::numeric, 8), st_astext(st_project(g, 100000, 1), 7), round(st_area(st_buffer(g, 1000)) / 100000) FROM t WHERE id = 1 => 3.35820903|POINT(12.2759509 60.3862301)|31
SELECT st_astext(st_segmentize('LINESTRING(0 50,60 50)'::geography, 1500000), 5), st_astext(st_centroid('MULTIPOINT(179 10,-177 10)'::geography), 5) => LINESTRING(0 50,14.31479 52.95491,30 53.99479,45.68521 52.95491,60 50)|POINT(-179 10.00597)
SELECT st_astext(st_centroid(g), 4), round(st_area(st_intersection(g, 'POLYGON((8 50,8.01 50,8.01 50.01,8 50))')) / 1000) FROM geography('POLYGON((8 50,8.02 50,8 50.02,8 50))'::geometry) g => POINT(8.0067 50.0067)|399
SELECT round(st_distancespheroid(st_point(0, 0, 4326), st_point(1, 1, 4326))), st_distance('POINT(0 0)', 'POINT(3 4)') => 156900|5
SELECT st_srid('SRID=4269;POINT(1 2)'::geography), st_geogfromtext('POINT(1 2)') = st_geogfromwkb(st_asbinary(st_point(1, 2))) => 4269|t
SELECT 'SRID=3857;POINT(1 2)'::geography => error 22023
SELECT 'POINT(1 2)'::geography(Polygon) => error 22023
SELECT st_x(g) FROM t => error 42883
