package dev.varve.sql.function;

import java.util.Set;

/// The names of the functions that release 0.1.1 had. An application may have given any other name
/// to a function of its own, so this list must not grow.
final class ReservedNames {
  private static final Set<String> NAMES =
      Set.of(
          """
          abs acos age array_to_string ascii asin atan atan2 btrim cbrt ceil ceiling
          char_length character_length chr clock_timestamp col_description concat
          concat_ws cos cosine_distance current_catalog current_database current_date
          current_schema current_setting current_time current_timestamp current_user
          date date_add date_diff date_part date_trunc dateadd datediff day day_of_month
          day_of_week decode degrees dow encode exp extract floor format_type
          gen_random_uuid greatest hour initcap inner_product instr json_array_length
          json_build_array json_build_object json_extract_path json_extract_path_text
          json_typeof jsonb_array_length jsonb_build_array jsonb_build_object
          jsonb_concat jsonb_contains jsonb_delete jsonb_exists jsonb_extract_path
          jsonb_extract_path_text jsonb_set jsonb_typeof knn_distance l2_distance
          last_insert_id lastval lcase least left leftstr len length ln localtime
          localtimestamp log log10 lower lpad ltrim make_date make_time make_timestamp
          md5 minute mod month now nullif obj_description octet_length pg_array_element
          pg_array_position pg_encoding_to_char pg_get_constraintdef pg_get_expr
          pg_get_indexdef pg_get_userbyid pg_get_viewdef pg_is_in_recovery
          pg_is_other_temp_schema pg_partition_ancestors pg_size_pretty
          pg_table_is_visible pg_table_size pg_type_is_visible pi point point3d pow
          power quote_ident radians rand random regclass regexp_like regexp_replace
          regexp_substr regproc regtype repeat replace reverse right rightstr round rpad
          rtrim second session_user sha256 shobj_description sign sin split_part sqrt
          st_distance st_distance_3d st_distance_sphere st_ontopof st_radius_3d
          st_radius_sphere st_within st_within_3d st_within_sphere st_x st_y st_z
          starts_with str_left str_right strpos substr substring tan time_bucket
          timestamp_micros timestamp_millis timestamp_secs timezone to_char to_date
          to_json to_jsonb to_micros to_regclass to_regtype to_timestamp translate trim
          trunc ucase upper vector vector_dims vector_norm version within_radius year\
          """
              .split("\\s+", -1));

  private ReservedNames() {}

  static boolean contains(String name) {
    return NAMES.contains(name);
  }
}
