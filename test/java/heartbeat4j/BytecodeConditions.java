package heartbeat4j;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.PackageMatchers;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.MonitorInstruction;
import java.nio.file.Path;
import java.util.List;

/** Conditions on the parts of a class file that ArchUnit does not import. */
final class BytecodeConditions {
  private BytecodeConditions() {}

  /** Finds the classes of casts, switch patterns and inlined constants in the constant pool. */
  static ArchCondition<JavaClass> nameOnlyClassesIn(List<String> packages) {
    PackageMatchers allowed = PackageMatchers.of(packages);
    return new ArchCondition<>("name only classes in " + packages) {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        for (PoolEntry entry : parse(type).constantPool()) {
          if (entry instanceof ClassEntry named
              && named.asSymbol().isClassOrInterface()
              && !allowed.test(named.asSymbol().packageName())) {
            String message = type.getName() + " names " + named.asInternalName().replace('/', '.');
            events.add(SimpleConditionEvent.violated(type, message));
          }
        }
      }
    };
  }

  static ArchCondition<JavaClass> haveNoSynchronizedBlock() {
    return new ArchCondition<>("have no synchronized block") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        for (MethodModel method : parse(type).methods()) {
          if (method.code().stream()
              .flatMap(CodeModel::elementStream)
              .anyMatch(MonitorInstruction.class::isInstance)) {
            String message =
                "%s.%s() has a synchronized block"
                    .formatted(type.getName(), method.methodName().stringValue());
            events.add(SimpleConditionEvent.violated(type, message));
          }
        }
      }
    };
  }

  private static ClassModel parse(JavaClass type) {
    try {
      return ClassFile.of().parse(Path.of(type.getSource().orElseThrow().getUri()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
