package dev.varve.sql.plan.deparse;

/// Thrown for a form that has no canonical text. The statement is then shown as it was written.
final class Unwritable extends RuntimeException {
  private static final long serialVersionUID = 1;

  Unwritable() {
    super(null, null, false, false);
  }
}
