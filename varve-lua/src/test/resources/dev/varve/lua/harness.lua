-- Returns a function that runs a program and describes its results on one line.
local function show(value, depth)
  local kind = type(value)
  if kind == 'string' then
    return '"' .. value:gsub('[%c\128-\255]', function(c) return '\\' .. c:byte() end) .. '"'
  elseif kind == 'number' then
    return value ~= value and 'nan' or tostring(value)
  elseif kind == 'table' and depth < 3 then
    local items = {}
    for key, item in next, value do items[#items + 1] = show(key, 3) .. '=' .. show(item, depth + 1) end
    table.sort(items)
    return '{' .. table.concat(items, ' ') .. '}'
  end
  return (kind == 'boolean' or kind == 'nil') and tostring(value) or kind
end

local function describe(ok, ...)
  local items = {ok and 'ok' or 'error'}
  for i = 1, select('#', ...) do items[i + 1] = show((select(i, ...)), 0) end
  return table.concat(items, ' ')
end

return function(source)
  local program, problem = loadstring(source, '=p')
  return program and describe(pcall(program)) or describe(false, problem)
end
