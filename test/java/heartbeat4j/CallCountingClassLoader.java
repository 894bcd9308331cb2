package heartbeat4j;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.function.IntUnaryOperator;

/**
 * Loads the classes of one package once more, so that each call of one of their methods is counted:
 * the same number on every machine, however busy it is.
 */
public final class CallCountingClassLoader extends ClassLoader {
  private static final ClassDesc COUNTER =
      CallCountingClassLoader.class.describeConstable().orElseThrow();

  private static long calls;

  private final String packagePrefix;

  /** Counts calls to the classes of this package and its sub-packages. */
  public CallCountingClassLoader(String packageName) {
    super(CallCountingClassLoader.class.getClassLoader());
    this.packagePrefix = packageName + ".";
  }

  /**
   * Runs a workload of the given size with the instrumented classes.
   *
   * @param workload a public class with a public no-argument constructor; it returns its number of
   *     steps
   * @return the average number of calls per step
   */
  public long countCallsPerStep(Class<? extends IntUnaryOperator> workload, int size) {
    try {
      Object counted = loadClass(workload.getName()).getDeclaredConstructor().newInstance();
      long before = calls;
      int steps = ((IntUnaryOperator) counted).applyAsInt(size);
      return (calls - before) / steps;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  /** Counts one call. Every instrumented method invokes this method by name. */
  public static void called() {
    calls++;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(packagePrefix)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? load(name) : loaded;
    }
  }

  private Class<?> load(String name) throws ClassNotFoundException {
    try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (file == null) {
        throw new ClassNotFoundException(name);
      }
      ClassFile classes = ClassFile.of();
      byte[] counted =
          classes.transformClass(
              classes.parse(file.readAllBytes()),
              ClassTransform.transformingMethodBodies(new CallCounter()));
      return defineClass(name, counted, 0, counted.length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Inserts a call to the counter at the start of a method. */
  private static final class CallCounter implements CodeTransform {
    @Override
    public void atStart(CodeBuilder code) {
      code.invokestatic(COUNTER, "called", MethodTypeDesc.of(ConstantDescs.CD_void));
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      code.with(element);
    }
  }
}
