package dev.varve.sql.exec;

import dev.varve.sql.type.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A node in the structured output of `EXPLAIN`.
final class PlanDocument {
  /// Each value is a text, a number, a node or the list of inputs.
  final Map<String, Object> fields = new LinkedHashMap<>();

  private final List<PlanDocument> inputs = new ArrayList<>();

  void add(PlanDocument input) {
    inputs.add(input);
    fields.put("Plans", inputs);
  }

  String json() {
    StringBuilder out = new StringBuilder();
    json(out, List.of(this));
    return out.toString();
  }

  private static void json(StringBuilder out, Object value) {
    String separator = "";
    switch (value) {
      case String text -> Json.appendQuoted(out, text);
      case List<?> list -> {
        out.append('[');
        for (Object each : list) {
          json(out.append(separator), each);
          separator = ", ";
        }
        out.append(']');
      }
      case PlanDocument node -> {
        out.append('{');
        for (Map.Entry<String, Object> field : node.fields.entrySet()) {
          json(
              out.append(separator).append('"').append(field.getKey()).append("\": "),
              field.getValue());
          separator = ", ";
        }
        out.append('}');
      }
      default -> out.append(value);
    }
  }

  String xml() {
    StringBuilder out =
        new StringBuilder("<explain xmlns=\"http://www.postgresql.org/2009/explain\">");
    xml(out, "\n  ", "Query", this);
    return out + "\n</explain>";
  }

  private static void xml(StringBuilder out, String margin, String tag, Object value) {
    out.append(margin).append('<').append(tag).append('>');
    switch (value) {
      case List<?> list -> list.forEach(each -> xml(out, margin + "  ", "Plan", each));
      case PlanDocument node ->
          node.fields.forEach((key, each) -> xml(out, margin + "  ", key.replace(' ', '-'), each));
      default ->
          out.append(
              value
                  .toString()
                  .replace("&", "&amp;")
                  .replace("<", "&lt;")
                  .replace(">", "&gt;")
                  .replaceAll("\\p{Cntrl}", " "));
    }
    out.append(value instanceof List || value instanceof PlanDocument ? margin : "")
        .append("</")
        .append(tag)
        .append('>');
  }

  String yaml() {
    StringBuilder out = new StringBuilder();
    yaml(out, "- ", "\n  ");
    return out.toString();
  }

  private void yaml(StringBuilder out, String first, String margin) {
    String before = first;
    for (Map.Entry<String, Object> field : fields.entrySet()) {
      out.append(before).append(field.getKey()).append(": ");
      switch (field.getValue()) {
        case PlanDocument node -> node.yaml(out, margin + "  ", margin + "  ");
        case List<?> _ -> inputs.forEach(each -> each.yaml(out, margin + "  - ", margin + "    "));
        case Object plain -> json(out, plain);
      }
      before = margin;
    }
  }
}
