package dev.varve.cli.workbook;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cli.input.Inputs;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.HashMap;
import java.util.Map;
import java.util.MissingResourceException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/// A cursor over the elements of one XML file of a workbook. It ignores namespaces, which differ
/// between the ordinary and the strict format. A document type, and so any entity, is rejected.
///
/// @threads one at a time
final class XmlPart implements Closeable {
  /// Excel allows 32,767 characters in a cell, and XML may spell each with 10.
  private static final int TOKEN_CHARS_MAX = 1 << 20;

  private static final int DEPTH_MAX = 100;

  /// The parser keeps every distinct name in memory.
  private static final int NAMES_MAX = 4096;

  private static final Pattern DECLARATION =
      Pattern.compile("<\\?xml[^>]*encoding\\s*=\\s*[\"']((?i:iso|windows)-[\\d-]+)");

  private final InputStream in;
  private final String book;
  private final String part;
  private final XMLStreamReader xml;
  private final Map<String, String> localNames = new HashMap<>();
  private int tokenChars;
  private int depth;
  private String name = "";

  /// Starts before the root element. Messages name the `book` and the `part`.
  XmlPart(InputStream in, String book, String part) throws IOException {
    this.in = in;
    this.book = book;
    this.part = part;
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
    factory.setProperty("jdk.xml.maxElementDepth", DEPTH_MAX);
    // These limits would count every &amp; of the file.
    factory.setProperty("jdk.xml.maxGeneralEntitySizeLimit", 0);
    factory.setProperty("jdk.xml.totalEntitySizeLimit", 0);
    try {
      xml = factory.createXMLStreamReader(new Bounded(decode(Inputs.buffer(in))));
    } catch (XMLStreamException e) {
      throw failure(e);
    }
  }

  /// The parser's own decoder would print its errors.
  private static Reader decode(BufferedInputStream in) throws IOException {
    String head = new String(Inputs.peek(in, 100), ISO_8859_1);
    Matcher declared = DECLARATION.matcher(head);
    Charset charset = declared.lookingAt() ? Charset.forName(declared.group(1), UTF_8) : UTF_8;
    if (head.startsWith("\u00ff\u00fe") || head.startsWith("\u00fe\u00ff")) {
      charset = UTF_16;
    } else if (head.startsWith("\u00ef\u00bb\u00bf")) {
      in.skipNBytes(3);
    }
    return new InputStreamReader(in, charset.newDecoder());
  }

  /// Returns the depth of the current element; the root has 1.
  int depth() {
    return depth;
  }

  /// Returns the name of the element that the cursor last entered, without its prefix.
  String name() {
    return name;
  }

  /// Moves to the next child of the open element at depth `parent`, or returns false at its end.
  boolean nextChild(int parent) throws IOException {
    while (depth >= parent && step()) {
      if (depth == parent + 1 && xml.isStartElement() && !isWrapper(name)) {
        return true;
      }
    }
    return false;
  }

  /// Moves to the next child of this name, like [#nextChild(int)].
  boolean nextChild(int parent, String wanted) throws IOException {
    while (nextChild(parent)) {
      if (name.equals(wanted)) {
        return true;
      }
    }
    return false;
  }

  /// Returns an attribute of the element that the cursor has just entered, or the empty string.
  String attribute(String wanted) {
    for (int i = 0; i < xml.getAttributeCount(); i++) {
      if (wanted.equals(localNames.get(xml.getAttributeLocalName(i)))
          && !"xmlns".equals(xml.getAttributePrefix(i))) {
        return xml.getAttributeValue(i);
      }
    }
    return "";
  }

  /// Parses a number that is not negative. Empty text yields `otherwise`.
  int index(String text, int otherwise) throws IOException {
    try {
      int index = text.isEmpty() ? otherwise : Integer.parseInt(text.strip());
      if (index >= 0) {
        return index;
      }
    } catch (NumberFormatException _) {
      // It gets the same message as a negative number.
    }
    throw invalid("'%.40s' is not a valid index or row number".formatted(text));
  }

  /// Adds the text of the element that the cursor has just entered, and leaves that element.
  void appendText(StringBuilder text) throws IOException {
    for (int own = depth; depth >= own && step(); ) {
      if (xml.hasText() && xml.getEventType() != XMLStreamConstants.COMMENT) {
        text.append(xml.getTextCharacters(), xml.getTextStart(), xml.getTextLength());
        checkLength(text.length());
      }
    }
  }

  /// Reads to the end, where the archive verifies the checksum.
  void finish() throws IOException {
    while (step()) {}
  }

  private boolean step() throws IOException {
    try {
      if (!xml.hasNext()) {
        return false;
      }
      tokenChars = 0;
      switch (xml.next()) {
        case XMLStreamConstants.START_ELEMENT -> {
          name = local(xml.getLocalName());
          depth += isWrapper(name) ? 0 : 1;
          for (int i = 0; i < xml.getAttributeCount(); i++) {
            var _ = local(xml.getAttributeLocalName(i));
            var _ = local(String.valueOf(xml.getAttributePrefix(i)));
          }
        }
        case XMLStreamConstants.END_ELEMENT ->
            depth -= isWrapper(local(xml.getLocalName())) ? 0 : 1;
        case XMLStreamConstants.PROCESSING_INSTRUCTION -> {
          var _ = local(xml.getPITarget());
        }
        case XMLStreamConstants.DTD -> throw invalid("it declares a document type");
        default -> {}
      }
      return true;
    } catch (XMLStreamException e) {
      throw failure(e);
    } catch (MissingResourceException _) {
      // The parser lacks the message for a bad character in a document type.
      throw invalid("it declares a document type");
    }
  }

  /// An extension offers alternatives, of which the fallback stands in for the whole.
  private static boolean isWrapper(String element) {
    return element.equals("AlternateContent") || element.equals("Fallback");
  }

  private String local(String qualified) throws IOException {
    if (localNames.size() > NAMES_MAX) {
      throw invalid("it has more than " + NAMES_MAX + " names of elements and attributes");
    }
    return localNames.computeIfAbsent(qualified, all -> all.substring(all.indexOf(':') + 1));
  }

  private void checkLength(int chars) throws IOException {
    if (chars > TOKEN_CHARS_MAX) {
      throw invalid("a cell or tag has more than " + TOKEN_CHARS_MAX + " characters");
    }
  }

  private IOException failure(XMLStreamException cause) {
    return switch (cause.getNestedException()) {
      case CharacterCodingException _ -> invalid("its text is not valid in its encoding");
      case IOException io -> io;
      case null, default ->
          invalid(String.valueOf(cause.getMessage()).replace("\nMessage:", "").strip());
    };
  }

  /// Returns the error for a fault in this part.
  IOException invalid(String reason) {
    return invalid(book, part + ": " + reason);
  }

  /// Returns the error for a fault in a workbook.
  static IOException invalid(String book, String reason) {
    return new IOException(
        "%s cannot be read as an xlsx workbook (%s); open it in a spreadsheet and save it again as xlsx or CSV"
            .formatted(book, reason));
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  /// Stops the parser before it buffers an endless tag or comment.
  private final class Bounded extends FilterReader {
    Bounded(Reader source) {
      super(source);
    }

    @Override
    public int read(char[] chars, int offset, int length) throws IOException {
      checkLength(tokenChars);
      int count = super.read(chars, offset, length);
      tokenChars += count;
      return count;
    }
  }
}
