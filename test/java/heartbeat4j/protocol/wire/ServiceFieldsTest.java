package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.message.ServiceReport;
import heartbeat4j.protocol.model.resource.FailureCause;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.HostProblem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The encoding of a {@link ServiceReport} in a heartbeat. */
class ServiceFieldsTest {
  private static List<Field> write(ServiceReport report) {
    List<Field> fields = new ArrayList<>();
    ServiceFields.write(report, fields);
    return fields;
  }

  private static final ServiceReport.Failure HTTP_404 =
      new ServiceReport.Failure(3, 1, new FailureCause(FailureCause.Kind.HTTP, 404));

  private static ServiceReport report(List<GroupCondition> groups) {
    return new ServiceReport(
        "lines", "checks", groups, List.of(), Optional.empty(), List.of(), new TreeSet<>());
  }

  @Test
  void reportSurvivesARoundTrip() {
    ServiceReport full =
        new ServiceReport(
            "a-b_",
            "c",
            List.of(GroupCondition.values()),
            List.of(
                new ServiceReport.Script(4, 1, Verb.START, 270),
                new ServiceReport.Script(5, 0, Verb.STOP, 0)),
            Optional.of(new HostProblem("address_failed", true, "192.0.2.10")),
            List.of(HTTP_404),
            new TreeSet<>(List.of(0, 9)));

    for (ServiceReport report :
        List.of(full, report(List.of()), report(Collections.nCopies(1000, GroupCondition.READY)))) {
      assertEquals(Optional.of(report), ServiceFields.read(new FieldMap(write(report))));
    }
  }

  @Test
  void repeatedConditionsAreRunLengthEncoded() {
    assertEquals(
        List.of(Field.text("h4j_service", "lines checks R1000")),
        write(report(Collections.nCopies(1000, GroupCondition.RUNNING))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a b",
        "a b RZ",
        "a b 3R",
        "a b R-1",
        "a b R99999",
        "a b R9999I9999",
        "a b R c"
      })
  void unreadableReportIsIgnored(String text) {
    assertEquals(
        Optional.empty(),
        ServiceFields.read(new FieldMap(List.of(Field.text("h4j_service", text)))));
  }

  @Test
  void unreadableDetailsLeaveTheConditionsIntact() {
    ServiceReport report = report(List.of(GroupCondition.STARTING));
    List<Field> fields = write(report);
    fields.add(Field.text("h4j_scripts", "0:0:PROMOTE:1 0:-1:START:1"));
    fields.add(Field.text("h4j_problem", "critical <b>"));

    assertEquals(Optional.of(report), ServiceFields.read(new FieldMap(fields)));
  }

  @Test
  void unknownMalformedAndSurplusFailuresAreIgnored() {
    List<Field> fields = write(report(List.of(GroupCondition.RUNNING)));
    fields.add(Field.text("h4j_failed", "0:0:FUTURE:0 0:-1:HTTP:500" + " 3:1:HTTP:404".repeat(20)));
    fields.add(Field.text("h4j_unanswered", "-1"));

    ServiceReport report = ServiceFields.read(new FieldMap(fields)).orElseThrow();

    assertEquals(Collections.nCopies(ServiceReport.FAILURES_MAX - 2, HTTP_404), report.failures());
    assertEquals(new TreeSet<>(), report.unanswered());
  }
}
