package dev.varve.store.commit;

/// Tells whoever was about to commit that a prepared transaction holds what it writes. It must give
/// its lanes back, wait, and try again, as [PreparedHolds#again] does; users never see it.
public final class KeysHeld extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient PreparedHold hold;

  KeysHeld(PreparedHold hold) {
    super("a prepared transaction has locked a key of this write", null, false, false);
    this.hold = hold;
  }

  PreparedHold hold() {
    return hold;
  }
}
