#!/bin/sh
# Draws the picture in spatial.md from the Intel Research Lab log (Dirk Hähnel, Radish, CC BY 3.0).
# Usage: sh intel-lab.sh intel.clf[.gz] NEW_DIR > intel-lab.svg
set -eu
log=$1
store=$2
csv=$(mktemp)
trap 'rm -f "$csv"' EXIT

# A FLASER line has 180 ranges, then x, y and heading; its last field is seconds since the start.
gzip -dcf < "$log" | awk '
  BEGIN { print "seconds,x,y,heading,ranges" }
  $1 == "FLASER" && $NF < 180 {
    ranges = $3
    for (i = 4; i <= 182; i++) ranges = ranges "," $i
    print $NF "," $183 "," $184 "," $185 ",\"[" ranges "]\""
  }' > "$csv"
varve -d "$store" load "$csv" --format csv --table scans --no-vectors >&2

varve -d "$store" sql "
  CREATE TABLE echoes AS
  SELECT seconds, point(x + metres * cos(angle), y + metres * sin(angle)) AS pos
  FROM (SELECT seconds, x, y, heading + radians(beam - 90) AS angle,
               (ranges::json ->> beam)::float AS metres
        FROM scans, generate_series(0, 179, 4) AS beams(beam)) readings
  WHERE metres < 5;
  CREATE SPATIAL INDEX echoes_pos ON echoes (pos)" >&2

varve -d "$store" sql --csv "
  SELECT st_x(pos) AS echo, st_y(pos) FROM echoes;
  SELECT st_x(pos) AS hit, st_y(pos) FROM echoes
  WHERE within_radius(pos, point(7, -4), 3) AND seconds BETWEEN 60 AND 90;
  SELECT x AS route, y FROM scans ORDER BY seconds" > "$csv"

LC_ALL=C awk -F, '
  function px(x) { return int(330 + 26 * x) }
  function py(y) { return int(150 - 26 * y) }
  function label(x, y, colour, text) {
    printf "<text x=\"%d\" y=\"%d\" fill=\"%s\">%s</text>\n", x, y, colour, text
  }
  function draw(name, colour, width) {
    printf "<path stroke=\"%s\" stroke-width=\"%s\" d=\"%s\"/>\n", colour, width, path[name]
  }
  /^[a-z]/ { layer = $1; next }
  NF == 2 {
    at = px($1) " " py($2)
    rows[layer]++
    if (layer == "route") path[layer] = path[layer] (rows[layer] == 1 ? "M" : "L") at
    else if (!drawn[layer, int(px($1) / 2), int(py($2) / 2)]++) path[layer] = path[layer] "M" at "h0"
  }
  END {
    print "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"720\" height=\"600\" viewBox=\"0 0 720 600\""
    print " font-family=\"sans-serif\" font-size=\"13\" fill=\"none\" stroke-linecap=\"round\">"
    print "<rect width=\"720\" height=\"600\" fill=\"white\"/>"
    draw("echo", "#999", 1.8); draw("route", "#0072b2", 2); draw("hit", "#d55e00", 3)
    printf "<circle cx=\"%d\" cy=\"%d\" r=\"78\" stroke=\"#d55e00\" stroke-dasharray=\"5\"/>\n", px(7), py(-4)
    label(20, 28, "#d55e00", "Query result: " rows["hit"] " echoes within 3 m of (7, -4), from 60 s to 90 s")
    label(20, 48, "#666", "All " rows["echo"] " laser echoes")
    label(20, 68, "#0072b2", "Route, from odometry")
    print "<path stroke=\"#333\" d=\"M570 555v5h130v-5\"/>"
    label(622, 552, "#333", "5 m")
    label(20, 588, "#666", "Data: Intel Research Lab, Dirk Hähnel; Radish; University of Freiburg. CC BY 3.0.")
    print "</svg>"
  }' "$csv"
