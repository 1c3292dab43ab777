package dev.varve.sql.function;

import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// The built-in functions that an application cannot replace.
///
/// Never add to these lists: an application may already have a function of the same name as a later
/// built-in one, and must keep working.
final class ReservedFunctions {
  private static final Set<String> AGGREGATES =
      words(
          """
          any_value avg bool_and bool_or count cume_dist dense_rank every first_value group_concat
          json_agg json_object_agg jsonb_agg jsonb_object_agg lag last_value lead max median min
          nth_value ntile percent_rank percentile_cont percentile_disc rank row_number stddev
          stddev_pop stddev_samp string_agg sum var_pop var_samp variance
          """);

  /// A parameter is the kind of its type, with `null` for any type.
  private static final Set<String> SIGNATURES =
      words(
          """
          !~(text,text) !~*(text,text) #(bigint,bigint) #>(json,text) #>>(json,text)
          &(bigint,bigint) ->(json,null) ->>(json,null) <#>(vector,vector) <->(vector,vector)
          <->(point,point) <<(bigint,integer) <=>(vector,vector) <@(json,json) >>(bigint,integer)
          @>(json,json) ^(double,double) abs(integer) abs(bigint) abs(decimal) abs(double)
          acos(double) age(timestamp,timestamp) age(timestamp) array_to_string(text,text)
          ascii(text) asin(double) atan(double) atan2(double,double) btrim(text,text) cbrt(double)
          ceil(integer) ceil(bigint) ceil(decimal) ceil(double) ceiling(integer) ceiling(bigint)
          ceiling(decimal) ceiling(double) char_length(text) character_length(text) chr(integer)
          clock_timestamp() col_description(bigint,null) concat(null) concat_ws(text,null)
          cos(double) cosine_distance(vector,vector) current_catalog() current_database()
          current_date() current_schema() current_setting(text,boolean) current_time()
          current_timestamp() current_user() date(timestamp) date_add(timestamp,bigint)
          date_add(timestamptz,bigint) date_diff(timestamp,timestamp) date_part(text,timestamp)
          date_part(text,interval) date_part(text,time) date_trunc(text,timestamp)
          date_trunc(text,timestamptz) dateadd(timestamp,bigint) dateadd(timestamptz,bigint)
          datediff(timestamp,timestamp) day(timestamp) day_of_month(timestamp)
          day_of_week(timestamp) decode(text,text) degrees(double) dow(timestamp) encode(bytes,text)
          exp(double) extract(text,timestamp) extract(text,interval) extract(text,time)
          floor(integer) floor(bigint) floor(decimal) floor(double) format_type(bigint,bigint)
          gen_random_uuid() greatest(null) hour(timestamp) initcap(text)
          inner_product(vector,vector) instr(text,text) json_array_length(json)
          json_build_array(null) json_build_object(null) json_extract_path(json,null)
          json_extract_path_text(json,null) json_typeof(json) jsonb_array_length(json)
          jsonb_build_array(null) jsonb_build_object(null) jsonb_concat(json,json)
          jsonb_contains(json,json) jsonb_delete(json,null) jsonb_exists(json,text)
          jsonb_extract_path(json,null) jsonb_extract_path_text(json,null)
          jsonb_set(json,text,json,boolean) jsonb_typeof(json) knn_distance(vector,vector)
          l2_distance(vector,vector) last_insert_id() lastval() lcase(text) least(null)
          left(text,integer) leftstr(text,integer) len(text) len(bytes) length(text) length(bytes)
          ln(double) localtime() localtimestamp() log(double) log(double,double) log10(double)
          lower(text) lpad(text,integer,text) ltrim(text,text) make_date(integer,integer,integer)
          make_time(integer,integer,double)
          make_timestamp(integer,integer,integer,integer,integer,double) md5(text) minute(timestamp)
          mod(integer,integer) mod(bigint,bigint) mod(decimal,decimal) mod(double,double)
          month(timestamp) now() nullif(null,null) obj_description(bigint,null) octet_length(text)
          octet_length(bytes)
          pg_encoding_to_char(bigint) pg_get_constraintdef(bigint,boolean)
          pg_get_expr(text,bigint,boolean) pg_get_indexdef(bigint,bigint,boolean)
          pg_get_userbyid(bigint) pg_get_viewdef(bigint,boolean) pg_is_in_recovery()
          pg_is_other_temp_schema(bigint) pg_partition_ancestors(bigint) pg_size_pretty(bigint)
          pg_table_is_visible(bigint) pg_table_size(bigint) pg_type_is_visible(bigint) pi()
          point(double,double,double) point3d(double,double,double) pow(double,double)
          power(double,double) quote_ident(text) radians(double) rand() random() regclass(bigint)
          regclass(text) regexp_like(text,text,text) regexp_replace(text,text,text,text)
          regexp_substr(text,text) regproc(text) regtype(bigint) regtype(text) repeat(text,integer)
          replace(text,text,text) reverse(text) right(text,integer) rightstr(text,integer)
          round(integer,integer) round(bigint,integer) round(decimal,integer) round(double,integer)
          rpad(text,integer,text) rtrim(text,text) second(timestamp) session_user() sha256(bytes)
          shobj_description(bigint,null) sign(integer) sign(bigint) sign(decimal) sign(double)
          sin(double) split_part(text,text,integer) sqrt(double) st_distance(point,point)
          st_distance(point,double,double,double) st_distance_3d(point,point)
          st_distance_3d(point,double,double,double) st_distance_sphere(point,point)
          st_distance_sphere(point,double,double) st_ontopof(point,point)
          st_radius_3d(point,double,double,double,double) st_radius_sphere(point,point,double)
          st_radius_sphere(point,double,double,double) st_within(point,double,double,double,double)
          st_within_3d(point,double,double,double,double,double,double)
          st_within_sphere(point,double,double,double,double) st_x(point) st_y(point) st_z(point)
          starts_with(text,text) str_left(text,integer) str_right(text,integer) strpos(text,text)
          substr(text,integer,integer) substring(text,integer,integer) substring(text,text)
          tan(double) time_bucket(interval,timestamp) time_bucket(interval,timestamptz)
          timestamp_micros(bigint) timestamp_millis(bigint) timestamp_secs(bigint)
          timezone(text,timestamptz) timezone(text,timestamp) to_char(timestamp,text)
          to_date(text,text) to_json(null) to_jsonb(null) to_micros(timestamp) to_regclass(text)
          to_regtype(text) to_timestamp(double) to_timestamp(text,text) translate(text,text,text)
          trim(text,text) trunc(integer,integer) trunc(bigint,integer) trunc(decimal,integer)
          trunc(double,integer) ucase(text) upper(text) vector(double) vector_dims(vector)
          vector_norm(vector) version() within_radius(point,point,double) year(timestamp)
          |(bigint,bigint) ||(null,null) ||(bytes,bytes) ~(text,text,text) ~(bigint) ~*(text,text)
          """);

  static final Set<String> NAMES =
      SIGNATURES.stream()
          .map(signature -> signature.substring(0, signature.indexOf('(')))
          .collect(Collectors.toUnmodifiableSet());

  private ReservedFunctions() {}

  private static Set<String> words(String text) {
    return Set.of(text.strip().split("\\s+"));
  }

  static boolean isAggregate(String name) {
    return AGGREGATES.contains(name);
  }

  static boolean isScalar(String name) {
    return NAMES.contains(name);
  }

  static boolean contains(String name, List<SqlType> parameters) {
    return SIGNATURES.contains(
        parameters.stream()
            .map(type -> type.kind().name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(",", name + "(", ")")));
  }
}
