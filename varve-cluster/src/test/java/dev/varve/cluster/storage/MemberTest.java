package dev.varve.cluster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberTest {
  @ParameterizedTest
  @CsvSource({
    "0000000a db1:7000 17000 VOTER, db1:17000:10",
    "0000000a db1:7000 17000 LEARNER east, db1:17000:10",
    "0000000a [::1]:7000 17000 VOTER, --1.ipv6.invalid:17000:10",
    "0000000a db2:7000 17000 VOTER  db2 db1:17001, db1:17001:10",
    "0000000a public:30001 17000 VOTER east ::1 db1:17000, db1:17000:10"
  })
  void a_member_keeps_its_text_and_its_first_raft_name(String text, String raftName) {
    Member member = Member.parse(text);
    assertEquals(text, member.toText());
    assertEquals(raftName, member.peerId().toString());
  }
}
