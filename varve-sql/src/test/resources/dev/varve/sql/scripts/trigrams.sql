# pg_trgm

## Functions
CREATE EXTENSION pg_trgm => ok
SELECT show_trgm('Ice, 2 cores'), show_trgm('?!') => {"  2","  c","  i"," 2 "," co"," ic","ce ",cor,"es ",ice,ore,res}|{}
SELECT similarity('glacier', 'Glacial lake'), similarity('', ''), 'glacier'::text <-> 'glaciers' => 0.3125|0|0.3
SELECT word_similarity('glacer', 'two glaciers melt'), strict_word_similarity('glacer', 'two glaciers melt') => 0.5714286|0.33333334
SELECT 'lake' <<-> 'the lakes', 'the lakes' <->> 'lake', 'lake' <<<-> 'the lakes', 'the lakes' <->>> 'lake' => 0.19999999|0.19999999|0.4285714|0.4285714

## Thresholds
CREATE EXTENSION pg_trgm => ok
SELECT 'glacier' % 'glacial', 'lake' <% 'the lakes', 'the lakes' %> 'lake', 'lake' <<% 'the lakes', 'the lakes' %>> 'lake' => t|t|t|t|t
SET pg_trgm.word_similarity_threshold = 0.9 => ok
SET pg_trgm.strict_word_similarity_threshold = 0.6 => ok
SELECT set_limit(0.7) => 0.7
SELECT 'glacier' % 'glacial', 'lake' <% 'the lakes', 'lake' <<% 'the lakes', show_limit() => f|f|f|0.7
SHOW pg_trgm.similarity_threshold => 0.7
SET pg_trgm.similarity_threshold = 2 => error 22023
