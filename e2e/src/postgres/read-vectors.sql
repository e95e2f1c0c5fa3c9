set enable_seqscan = off;
select split_part(current_setting('server_version'), ' ', 1), (select sum(embedding) from items),
  (select id from items order by embedding <-> '[500, 3, 1]' limit 1);
