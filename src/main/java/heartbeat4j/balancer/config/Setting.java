package heartbeat4j.balancer.config;

/**
 * A directive's value and its line number.
 *
 * @param text normalised: without quotation marks and without the parts that ldirectord ignores
 */
record Setting(int line, String text) {
  int intValue() {
    return Integer.parseInt(text);
  }

  boolean isYes() {
    return text.equals("yes");
  }
}
