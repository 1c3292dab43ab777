package dev.varve.server.http;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/// Uses every page in headless Chromium. The tests are in one class so that they run in one JVM,
/// with one browser.
@Tag("acceptance")
@ExtendWith(Workbench.Shared.class)
class WorkbenchTest {
  @Nested
  class Sql extends EditorPage {}

  @Nested
  class Actions extends EditorActions {}

  @Nested
  class Results extends WholeResults {}

  @Nested
  class Load extends LoadPage {}

  @Nested
  class Keys extends KeysPages {}

  @Nested
  class Edits extends KeyEdits {}

  @Nested
  class Server extends ServerPages {}

  @Nested
  class Status extends TrueStatus {}
}
