import GRDB

/// The tables, version by version. A migration that a release has had never changes.
extension EntryStore {
  /// Brings a store of any earlier version up to date, and makes a new one.
  static var migrator: DatabaseMigrator {
    var migrator = DatabaseMigrator()
    migrator.registerMigration("1 feeds") { database in
      try database.execute(
        sql: """
          CREATE TABLE owner (
            id INTEGER PRIMARY KEY CHECK (id = 1), network BLOB NOT NULL, node BLOB NOT NULL);
          CREATE TABLE entry (
            author BLOB NOT NULL, sequence INTEGER NOT NULL, bytes BLOB NOT NULL, signature BLOB NOT NULL,
            PRIMARY KEY (author, sequence)) WITHOUT ROWID;
          CREATE TABLE proof (
            author BLOB NOT NULL, sequence INTEGER NOT NULL, first BLOB NOT NULL, first_signature BLOB NOT NULL,
            second BLOB NOT NULL, second_signature BLOB NOT NULL, PRIMARY KEY (author, sequence)) WITHOUT ROWID;
          CREATE TABLE address (address TEXT PRIMARY KEY, node BLOB NOT NULL) WITHOUT ROWID;
          """)
    }
    migrator.registerMigration("2 bases") { database in
      try database.execute(
        sql: "CREATE TABLE base (author BLOB PRIMARY KEY, sequence INTEGER NOT NULL) WITHOUT ROWID")
    }
    migrator.registerMigration("3 order of addresses") { database in
      try database.execute(sql: "ALTER TABLE address ADD COLUMN place INTEGER NOT NULL DEFAULT 0")
    }
    migrator.registerMigration("4 proofs of fraud") { database in
      try database.execute(
        sql: """
          CREATE TABLE fraud (
            author BLOB NOT NULL, sequence INTEGER NOT NULL, kind INTEGER NOT NULL, statement BLOB NOT NULL,
            statement_signature BLOB NOT NULL, PRIMARY KEY (author, sequence)) WITHOUT ROWID;
          CREATE TABLE fraud_entry (
            author BLOB NOT NULL, fraud INTEGER NOT NULL, place INTEGER NOT NULL, sequence INTEGER NOT NULL,
            bytes BLOB NOT NULL, signature BLOB NOT NULL, PRIMARY KEY (author, fraud, place)) WITHOUT ROWID;
          INSERT INTO fraud SELECT author, sequence, 1, x'', x'' FROM proof;
          INSERT INTO fraud_entry SELECT author, sequence, 0, sequence, first, first_signature FROM proof;
          INSERT INTO fraud_entry SELECT author, sequence, 1, sequence, second, second_signature FROM proof;
          DROP TABLE proof;
          """)
    }
    migrator.registerMigration("5 keys of orders") { database in
      try database.execute(
        sql: """
          CREATE TABLE order_key (
            key BLOB PRIMARY KEY, request BLOB NOT NULL, order_id BLOB NOT NULL, time INTEGER NOT NULL) WITHOUT ROWID;
          CREATE INDEX order_key_time ON order_key (time);
          """)
    }
    migrator.registerMigration("6 file of the last writer") { database in
      // Earlier versions have not noted the file. In their stores it counts as the one that they wrote to.
      try database.execute(
        sql: """
          CREATE TABLE written_file (
            id INTEGER PRIMARY KEY CHECK (id = 1), inode INTEGER NOT NULL, made INTEGER NOT NULL);
          INSERT INTO written_file SELECT 1, 0, 0 FROM owner;
          """)
    }
    migrator.registerMigration("7 bids whose pieces may lie apart") { database in
      try database.execute(sql: "CREATE TABLE apart_bid (order_id BLOB PRIMARY KEY) WITHOUT ROWID")
    }
    migrator.registerMigration("8 leases") { database in
      try database.execute(sql: "CREATE TABLE lease (trade BLOB PRIMARY KEY, record BLOB NOT NULL) WITHOUT ROWID")
    }
    migrator.registerMigration("9 accounts") { database in
      try database.execute(
        sql: """
          CREATE TABLE account (
            own BLOB NOT NULL, other BLOB NOT NULL, record BLOB NOT NULL, PRIMARY KEY (own, other));
          CREATE TABLE gpu_service (
            gpu TEXT NOT NULL, since INTEGER NOT NULL, until INTEGER NOT NULL, class TEXT NOT NULL,
            machine TEXT NOT NULL, PRIMARY KEY (gpu, since)) WITHOUT ROWID;
          """)
    }
    migrator.registerMigration("10 one ledger") { database in
      try database.execute(
        sql: """
          CREATE TABLE ledger (
            kind INTEGER NOT NULL, key BLOB NOT NULL, bytes BLOB NOT NULL, PRIMARY KEY (kind, key));
          INSERT INTO ledger SELECT 1, trade, record FROM lease;
          INSERT INTO ledger SELECT 2, CAST(hex(own) || hex(other) AS BLOB), record FROM account;
          DROP TABLE lease;
          DROP TABLE account;
          """)
    }
    migrator.registerMigration("11 bulletins") { database in
      try database.execute(sql: "CREATE TABLE bulletin (name INTEGER PRIMARY KEY, bytes BLOB NOT NULL)")
    }
    migrator.registerMigration("12 keys of requests") { database in
      try database.execute(
        sql: """
          CREATE TABLE request_key (key BLOB PRIMARY KEY, request BLOB NOT NULL, answer BLOB, time INTEGER NOT NULL);
          CREATE INDEX request_key_time ON request_key (time);
          """)
    }
    migrator.registerMigration("13 history") { database in
      try database.execute(
        sql: """
          CREATE TABLE archive (
            author BLOB NOT NULL UNIQUE, first INTEGER NOT NULL, head INTEGER NOT NULL, worth INTEGER NOT NULL,
            size INTEGER NOT NULL, entries BLOB NOT NULL, bulletins BLOB NOT NULL);
          CREATE INDEX archive_of_new_keys ON archive (worth, size DESC) WHERE worth < 3;
          CREATE TABLE complaint (
            subject BLOB NOT NULL, author BLOB NOT NULL, expiries INTEGER NOT NULL, lapses INTEGER NOT NULL,
            PRIMARY KEY (subject, author)) WITHOUT ROWID;
          CREATE INDEX complaint_author ON complaint (author);
          CREATE TABLE new_key (author BLOB NOT NULL UNIQUE, since INTEGER NOT NULL);
          CREATE TABLE price (
            class TEXT NOT NULL, time INTEGER NOT NULL, trade INTEGER NOT NULL, provider INTEGER NOT NULL,
            buyer INTEGER NOT NULL, micros INTEGER NOT NULL, gpu_seconds INTEGER NOT NULL,
            PRIMARY KEY (class, time, trade)) WITHOUT ROWID;
          CREATE TABLE receipt (
            trade BLOB NOT NULL UNIQUE, class TEXT NOT NULL, time INTEGER NOT NULL, provider BLOB NOT NULL,
            buyer BLOB NOT NULL, micros INTEGER NOT NULL, gpu_seconds INTEGER NOT NULL, expiry INTEGER,
            is_recovered INTEGER NOT NULL, bytes BLOB NOT NULL);
          CREATE INDEX receipt_time ON receipt (time);
          CREATE INDEX receipt_provider ON receipt (provider, time);
          CREATE INDEX receipt_buyer ON receipt (buyer, time);
          CREATE INDEX receipt_expiry ON receipt (expiry) WHERE expiry IS NOT NULL;
          CREATE INDEX receipt_recovered ON receipt (time) WHERE is_recovered;
          CREATE TABLE missing_prices (id INTEGER PRIMARY KEY CHECK (id = 1), since INTEGER NOT NULL);
          """)
    }
    migrator.registerMigration("14 unknown periods") { database in
      // Earlier versions did not note when they were away. All that is certain is when their prices begin.
      try database.execute(
        sql: """
          DROP TABLE complaint;
          CREATE TABLE unknown_period (since INTEGER NOT NULL, until INTEGER NOT NULL);
          INSERT INTO unknown_period SELECT 0, time FROM price ORDER BY time LIMIT 1;
          """)
    }
    migrator.registerMigration("15 no earlier versions") { database in
      // Versions up to 0.3.0 open any store. They would drop entries that they cannot read, and so fork our feed. Their
      // first write is an attempt to insert the owner again.
      try database.execute(
        sql: """
          CREATE TRIGGER one_owner BEFORE INSERT ON owner WHEN EXISTS (SELECT * FROM owner)
          BEGIN SELECT RAISE(ABORT, 'this store needs p2pnode 0.4.0 or later'); END
          """)
    }
    migrator.registerMigration("16 activity") { database in
      try database.execute(
        sql: """
          CREATE TABLE activity (
            number INTEGER PRIMARY KEY, name TEXT UNIQUE, kind TEXT NOT NULL, time INTEGER NOT NULL, order_id BLOB,
            is_news INTEGER NOT NULL, is_bid INTEGER, class TEXT, gpus INTEGER, price INTEGER, start INTEGER,
            finish INTEGER, trade BLOB, counterparty BLOB, amount INTEGER, notice TEXT, message TEXT);
          CREATE INDEX activity_order ON activity (order_id);
          CREATE INDEX activity_news ON activity (number) WHERE is_news;
          CREATE TABLE news_mark (number INTEGER NOT NULL, since INTEGER NOT NULL);
          INSERT INTO news_mark VALUES (0, 1000 * strftime('%s', 'now'));
          """)
    }
    migrator.registerMigration("17 labels") { database in
      try database.execute(
        sql: """
          CREATE TABLE order_label (order_id BLOB PRIMARY KEY, token TEXT, tag TEXT, original BLOB) WITHOUT ROWID;
          CREATE TABLE tag_timeout (token TEXT, tag TEXT NOT NULL, milliseconds INTEGER NOT NULL);
          CREATE TABLE activity_log (id TEXT NOT NULL);
          INSERT INTO activity_log VALUES (lower(hex(randomblob(6))));
          """)
    }
    migrator.registerMigration("18 entries with row ids") { database in
      // Without them, an entry of a kilobyte takes a page of its own, and each author's entries dirty another page.
      try database.execute(
        sql: """
          ALTER TABLE entry RENAME TO former_entry;
          CREATE TABLE entry (
            author BLOB NOT NULL, sequence INTEGER NOT NULL, bytes BLOB NOT NULL, signature BLOB NOT NULL,
            PRIMARY KEY (author, sequence));
          INSERT INTO entry SELECT * FROM former_entry;
          DROP TABLE former_entry;
          """)
    }
    return migrator
  }
}
