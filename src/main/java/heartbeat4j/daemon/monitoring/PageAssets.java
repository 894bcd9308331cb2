package heartbeat4j.daemon.monitoring;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/**
 * The style sheet and script of the status page. They are constants, not resources, because an
 * upgrade replaces the jar under a running daemon.
 */
final class PageAssets {
  /** Without the script, an animation greys the data out when the page's refresh is overdue. */
  static final String STYLE =
      """
      :root { color-scheme: light dark; --page: #f3f5f8; --card: #fff; --text: #1b2330;
        --muted: #566173; --line: #dde2ea; --accent: #2563c9; --good: #17703a;
        --warn: #8f5600; --bad: #bd2222 }
      @media (prefers-color-scheme: dark) {
        :root { --page: #0f131a; --card: #191f29; --text: #e4e9f0; --muted: #9aa6b8;
          --line: #2d3644; --accent: #6ea8fe; --good: #56d083; --warn: #f0b549;
          --bad: #ff8580 } }
      * { box-sizing: border-box }
      body { max-width: 84rem; margin: 0 auto; padding: 1rem; background: var(--page);
        color: var(--text); font: .875rem/1.45 system-ui, sans-serif;
        overflow-wrap: anywhere; font-variant-numeric: tabular-nums }
      header { margin: 0 0 .75rem; color: var(--muted) }
      h1 { display: inline; margin-right: .75rem; font-size: 1.15rem; color: var(--text) }
      h2 { margin: 0 0 .4rem; font-size: 1rem }
      h3 { margin: .75rem 0 .15rem; font-size: .875rem }
      p { margin: .15rem 0 }
      main { display: grid; gap: .75rem;
        grid-template-columns: minmax(0, 2fr) minmax(0, 3fr) }
      section { grid-column: 1 / -1; padding: .8rem 1rem; background: var(--card);
        border: 1px solid var(--line); border-radius: .5rem }
      .ok { --tone: var(--good); --symbol: "\\2713" }
      .warning { --tone: var(--warn); --symbol: "\\25B2" }
      .critical { --tone: var(--bad); --symbol: "\\2715" }
      .unknown { --tone: var(--muted); --symbol: "?" }
      .disabled { --tone: var(--muted); --symbol: "\\25CB" }
      .state { color: var(--tone); font-weight: 600; white-space: nowrap }
      .state::before { content: var(--symbol); margin-right: .35em }
      .verdict { border-left: .4rem solid var(--tone);
        background: color-mix(in srgb, var(--tone) 9%, var(--card)) }
      .verdict .state { font-size: 1.5rem }
      .note, th[scope=col] { color: var(--muted); font-weight: 400 }
      ul, ol { margin: 0; padding: 0; list-style: none }
      ul li + li { margin-top: .4rem }
      table { width: 100%; border-collapse: collapse }
      th, td { padding: .3rem .6rem .3rem 0; text-align: left; vertical-align: top }
      th[scope=col] { font-size: .75rem; white-space: nowrap }
      tbody tr { border-top: 1px solid var(--line) }
      .time, .node { overflow-wrap: break-word }
      #balancer table { table-layout: fixed }
      #balancer th:first-child { width: 32% }
      h3 .state { margin: 0 .4em }
      .time { white-space: nowrap }
      ol { margin-top: .4rem }
      ol li { display: grid; grid-template-columns: 5.5rem 1fr 1fr; gap: 0 .75rem;
        align-items: center; padding: .15rem 0; border-top: 1px solid var(--line) }
      ol .time { text-align: right; color: var(--muted) }
      svg { width: calc(100% - .5rem); height: 14px; overflow: visible; fill: var(--accent) }
      rect { opacity: .35 }
      @media (min-width: 64rem) {
        main:not(:has(.columns)) :is(#nodes, #groups) { grid-column: auto }
        #groups th[scope=row] { min-width: 8.5rem }
        .columns { display: grid; grid-template-columns: 1fr 1fr; gap: 2rem;
          align-items: start; font-size: .8125rem } }
      @media (max-width: 36rem) {
        body { padding: .5rem; font-size: .8125rem }
        h1 { display: block }
        section { padding: .7rem }
        #groups tr { display: grid; grid-template-columns: minmax(0, 8rem) 1fr 1fr 2.5rem }
        #groups td.note { grid-column: 1 / -1; padding-top: 0 }
        #groups th:last-child, .columns table + table thead { display: none }
        #balancer table { table-layout: auto }
        #balancer th:first-child { width: 42% }
        ol li { grid-template-columns: 4.5rem 1fr }
        svg { grid-column: 2 } }
      #stale { position: absolute; visibility: hidden; margin-bottom: .75rem }
      .stale #stale { position: static; visibility: visible }
      .stale main { filter: grayscale(1); opacity: .6 }
      .stale #verdict .state { font-size: 1rem }
      .stale #verdict .state::before { content: "Last known state:" }
      html:not(.scripted) #stale { animation: show 0s 6s forwards; top: 3rem; z-index: 1 }
      html:not(.scripted) main { animation: grey 0s 6s forwards }
      @keyframes show { to { visibility: visible } }
      @keyframes grey { to { filter: grayscale(1); opacity: .6 } }
      """;

  /**
   * Replaces only the sections that have changed, so that a selection in the others stays. One
   * request is outstanding at a time. It may take longer than the state stays current, so that a
   * slow daemon still updates the page, and the pause after it grows with its duration.
   */
  static final String SCRIPT =
      """
      const POLL_MS = 400, STALE_MS = 3000, RETRY_MS = 2000, TIMEOUT_MS = 20000;
      const root = document.documentElement, main = document.querySelector('main');
      let updated = Date.now(), failed = false, title = document.title;
      root.classList.add('scripted');
      function formatAge(seconds) {
        return seconds < 120 ? seconds + ' s' : Math.floor(seconds / 60) + ' min';
      }
      function showAge() {
        const age = Date.now() - updated, hasState = main.querySelector('#nodes') !== null;
        const stale = hasState && (failed || age > STALE_MS);
        root.classList.toggle('stale', stale);
        const name = document.querySelector('h1').textContent;
        document.title = stale ? 'UNKNOWN - ' + name : title;
        if (stale) document.getElementById('since').textContent =
          'The state below is ' + formatAge(Math.floor(age / 1000)) + ' old, from '
          + new Date(updated).toLocaleString() + '.';
      }
      function show(page) {
        const next = [...page.querySelector('main').children], old = [...main.children];
        if (next.length !== old.length) main.replaceChildren(...next);
        else next.forEach((it, i) => it.isEqualNode(old[i]) || old[i].replaceWith(it));
        document.querySelector('header').replaceWith(page.querySelector('header'));
        title = page.title;
      }
      async function poll() {
        const requested = Date.now(), signal = AbortSignal.timeout(TIMEOUT_MS);
        try {
          const answer = await fetch(location.href, {signal}), text = await answer.text();
          failed = !answer.ok;
          if (answer.ok) {
            show(new DOMParser().parseFromString(text, 'text/html'));
            updated = requested;
          }
        } catch {
          failed = true;
        }
        showAge();
        const pause = Math.min(RETRY_MS, Math.max(POLL_MS, (Date.now() - requested) / 2));
        setTimeout(poll, failed ? RETRY_MS : pause);
      }
      setInterval(showAge, POLL_MS);
      document.addEventListener('visibilitychange', showAge);
      setTimeout(poll, POLL_MS);
      """;

  /** The Content-Security-Policy: only this style sheet and script, and no other origin. */
  static final String POLICY =
      "default-src 'none'; connect-src 'self'; base-uri 'none'; form-action 'none'; "
          + ("frame-ancestors 'none'; style-src " + cspHash(STYLE))
          + ("; script-src " + cspHash(SCRIPT));

  private PageAssets() {}

  private static String cspHash(String text) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return "'sha256-" + Base64.getEncoder().encodeToString(digest) + "'";
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
