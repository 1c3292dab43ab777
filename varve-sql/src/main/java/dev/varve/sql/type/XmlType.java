package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.identity.Identity;
import java.io.IOException;
import java.io.StringReader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.XMLConstants;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/// `xml`, with values of the class [Xml].
public final class XmlType extends DataType {
  /// The type.
  public static final SqlType XML = new XmlType().type();

  private static final Pattern DECLARATION =
      Pattern.compile(
          "<\\?xml\\s+version\\s*=\\s*['\"]([\\d.]+)['\"](?:\\s+encoding\\s*=\\s*['\"][\\w.-]+['\"])?(?:\\s+standalone\\s*=\\s*['\"](yes|no)['\"])?\\s*\\?>");

  /// A well-formed document or fragment, as it was written.
  public record Xml(String text) implements Datum {
    @Override
    public SqlType type() {
      return XML;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  private XmlType() {
    super(new Identity("xml", 142, 143, -1));
  }

  /// Returns whether text is a well-formed document, or without `document` also a fragment.
  public static boolean isWellFormed(String text, boolean document, TypeContext context) {
    context.chargeScratch(6L * text.length());
    Matcher head = DECLARATION.matcher(text);
    String body = head.lookingAt() ? text.substring(head.end()) : text;
    return (!document && Checker.accepts("<x>" + body + "</x>")) || Checker.accepts(text);
  }

  /// Reads no external entity, and has the JDK's limits on entities and attributes.
  private static final class Checker extends DefaultHandler {
    private static final int DEPTH_MAX = 257;

    static boolean accepts(String document) {
      try {
        parser().parse(new InputSource(new StringReader(document)), new Checker());
        return true;
      } catch (SAXException | IOException _) {
        return false;
      }
    }

    private static SAXParser parser() {
      try {
        SAXParserFactory factory = SAXParserFactory.newDefaultInstance();
        factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
        factory.setFeature("http://xml.org/sax/features/external-general-entities", false);
        factory.setFeature("http://xml.org/sax/features/external-parameter-entities", false);
        factory.setFeature("http://apache.org/xml/features/nonvalidating/load-external-dtd", false);
        SAXParser parser = factory.newSAXParser();
        parser.setProperty("jdk.xml.maxElementDepth", DEPTH_MAX);
        // Each escape, such as that of an ampersand, counts against these two.
        parser.setProperty("jdk.xml.maxGeneralEntitySizeLimit", 0);
        parser.setProperty("jdk.xml.totalEntitySizeLimit", SqlType.VALUE_BYTES_MAX / 4);
        return parser;
      } catch (ParserConfigurationException | SAXException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void startElement(String uri, String local, String name, Attributes attributes) {
      WorkMeter.spend(WorkMeter.ITEM);
    }
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return parse(text, context.requiresXmlDocuments(), context);
  }

  /// Reads a document, or without `document` also a fragment.
  public static Xml parse(String text, boolean document, TypeContext context) {
    if (!isWellFormed(text, document, context)) {
      throw document
          ? new SqlException(SqlState.INVALID_XML_DOCUMENT, "invalid XML document")
          : new SqlException(SqlState.INVALID_XML_CONTENT, "invalid XML content");
    }
    return new Xml(text);
  }

  /// The declaration loses its encoding, which need not be the client's, and is left out if it says
  /// nothing else.
  @Override
  public String output(Object value, TypeContext context) {
    String text = value.toString();
    Matcher head = DECLARATION.matcher(text);
    if (!head.lookingAt()) {
      return text.startsWith("\n") ? text.substring(1) : text;
    }
    String body = text.substring(head.end());
    if (head.group(1).equals("1.0") && head.group(2) == null) {
      return body.startsWith("\n") ? body.substring(1) : body;
    }
    return "<?xml version=\""
        + head.group(1)
        + (head.group(2) == null ? "" : "\" standalone=\"" + head.group(2))
        + "\"?>"
        + body;
  }

  @Override
  public long size(Object value) {
    return Values.size(value.toString());
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.utf8(value.toString());
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new Xml(new String(bytes, offset, length, UTF_8));
  }
}
