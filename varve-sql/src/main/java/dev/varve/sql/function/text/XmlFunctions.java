package dev.varve.sql.function.text;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.XmlType;

/// The functions that check and convert `xml`. The upper-case ones have their own syntax, and their
/// flag stands for `DOCUMENT`.
final class XmlFunctions {
  private XmlFunctions() {}

  static void addTo(Builtins f) {
    f.add(
        "xml_is_well_formed(text) bool",
        a -> XmlType.isWellFormed(a.text(0), a.context().requiresXmlDocuments(), a.context()),
        ScalarFunction.Trait.STABLE);
    f.add(
        "xml_is_well_formed_content(text) bool",
        a -> XmlType.isWellFormed(a.text(0), false, a.context()));
    f.add("xml_is_well_formed_document(text) bool", XmlFunctions::isDocument);
    f.add("XML_IS_DOCUMENT(xml) bool", XmlFunctions::isDocument);
    f.add(
        "XMLPARSE(text, bool) xml", a -> XmlType.parse(a.text(0), (Boolean) a.get(1), a.context()));
    f.add("XMLSERIALIZE(xml, bool) text", XmlFunctions::text);
  }

  private static boolean isDocument(Arguments a) {
    return XmlType.isWellFormed(a.get(0).toString(), true, a.context());
  }

  private static String text(Arguments a) {
    if ((Boolean) a.get(1) && !isDocument(a)) {
      throw new SqlException(SqlState.NOT_AN_XML_DOCUMENT, "not an XML document");
    }
    return a.get(0).toString();
  }
}
