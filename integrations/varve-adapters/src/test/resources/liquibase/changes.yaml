databaseChangeLog:
  - changeSet:
      id: lakes
      author: test
      changes:
        - createTable:
            tableName: lake
            columns:
              - column: {name: id, type: bigint, autoIncrement: true, constraints: {primaryKey: true}}
              - column: {name: name, type: varchar(40), constraints: {nullable: false, unique: true}}
              - column: {name: frozen, type: boolean, defaultValueBoolean: false}
              - column: {name: seen, type: datetime, defaultValueComputed: now()}
        - insert: {tableName: lake, columns: [{column: {name: name, value: Van}}]}
  - changeSet:
      id: cores
      author: test
      dbms: postgresql
      preConditions:
        - columnExists: {tableName: lake, columnName: frozen}
        - not: [{tableExists: {tableName: core}}]
      changes:
        - createSequence: {sequenceName: labels}
        - createTable:
            tableName: core
            columns:
              - column: {name: lake_id, type: bigint, constraints: {references: lake(id), foreignKeyName: core_lake}}
              - column: {name: label, type: int, defaultValueSequenceNext: labels}
        - createView: {viewName: labelled, selectQuery: SELECT label FROM core}
