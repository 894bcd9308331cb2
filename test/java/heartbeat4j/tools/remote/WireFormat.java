package heartbeat4j.tools.remote;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Lists the requests, fields and constants of the ssh protocol, one in a line. */
final class WireFormat {
  private final Set<String> lines = new TreeSet<>();
  private final Set<Class<?>> visited = new HashSet<>();

  private WireFormat() {}

  /** Prints the lines of the named services, for the classes of a release. */
  static void main(String[] services) throws ClassNotFoundException {
    for (String line : of(List.of(services))) {
      System.out.println(line);
    }
  }

  /** The classes are services or records. */
  static Set<String> of(List<String> classNames) throws ClassNotFoundException {
    WireFormat format = new WireFormat();
    for (String name : classNames) {
      format.describe(Class.forName(name));
    }
    return format.lines;
  }

  private String describe(Type type) {
    if (type instanceof ParameterizedType generic) {
      return describe(generic.getRawType())
          + "<"
          + describeAll(generic.getActualTypeArguments())
          + ">";
    }
    Class<?> plain = (Class<?>) type;
    if (!plain.getName().startsWith("heartbeat4j.")) {
      return plain.getSimpleName();
    }
    String name = plain.getName().replaceFirst(".*\\.", "").replace('$', '.');
    if (visited.add(plain)) {
      addMembers(name, plain);
    }
    return name;
  }

  private String describeAll(Type[] types) {
    return Stream.of(types).map(this::describe).collect(joining(", "));
  }

  private void addMembers(String name, Class<?> type) {
    if (type.isEnum()) {
      for (Object constant : type.getEnumConstants()) {
        lines.add(name + "." + ((Enum<?>) constant).name());
      }
    } else if (type.isRecord()) {
      for (RecordComponent field : type.getRecordComponents()) {
        lines.add(name + "." + field.getName() + ": " + describe(field.getGenericType()));
      }
    } else {
      for (Method request : type.getMethods()) {
        if (!Modifier.isStatic(request.getModifiers())) {
          lines.add(
              "%s.%s(%s): %s"
                  .formatted(
                      name,
                      request.getName(),
                      describeAll(request.getGenericParameterTypes()),
                      describe(request.getGenericReturnType())));
        }
      }
    }
  }
}
