import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;

/** Inserts numbered rows with the issued JDBC URL, and prints the number of each acknowledged one. It reconnects after an error. */
class Write {
  public static void main(String[] arguments) throws Exception {
    var url = Files.readString(Path.of("jdbc-url")) + "&socketTimeout=10";
    var number = 0;
    while (true) {
      try (var connection = DriverManager.getConnection(url);
          var insert = connection.prepareStatement("insert into writes values ('jdbc', ?)")) {
        while (true) {
          insert.setInt(1, ++number);
          insert.executeUpdate();
          System.out.println(number);
          Thread.sleep(200);
        }
      } catch (SQLException error) {
        System.err.println(error.getMessage());
        Thread.sleep(200);
      }
    }
  }
}
